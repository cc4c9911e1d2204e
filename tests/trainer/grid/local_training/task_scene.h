// SPDX-License-Identifier: Apache-2.0
//
// A small task for tests: its lease, fragments and starting weights.
#pragma once

#include <string>
#include <vector>

#include "libfrag/rounds/result_writer.h"
#include "tests/trainer/learning_sets.h"
#include "tests/trainer/striped_dataset.h"
#include "trainer/grid/local_training/network_learner.h"

namespace frag::trainer {

inline rounds::Lease lease_of_part(std::int64_t part) {
  rounds::Lease lease;
  lease.task = "1-2-" + std::to_string(part) + "-1";
  lease.job = 1;
  lease.round = 2;
  lease.part = part;
  lease.model = "small";
  lease.local = {.epochs = 2, .batch = 8};
  lease.sample.round = 2;
  lease.sample.part = static_cast<std::uint64_t>(part);
  return lease;
}

inline rounds::Lease with_rule(rounds::Lease lease, const rounds::RuleSpec& rule) {
  lease.rule = rounds::complete(rule);
  return lease;
}

// A set and weights to start from.
struct TaskScene {
  FragmentSet set = test::striped_set(24);
  test::StripedDataset dataset{24};
  TaskSample sample = dataset.sample();
  ModelCard card = test::striped_card(set);
  rounds::ModelWeights start = Network(card, 1).numbers();

  rounds::ModelWeights result(const rounds::Lease& lease) {
    TaskMemory memory;
    return result(lease, memory);
  }
  rounds::ModelWeights result(const rounds::Lease& lease, TaskMemory& memory) {
    const TaskPlan plan = plan_task(lease);
    const TaskResult done =
        do_task({.plan = plan, .start = start, .card = card, .sample = sample}, memory);
    return rounds::read_weights(rounds::parse_weights(done.file));
  }
  std::vector<float> parameters(const rounds::ModelWeights& weights) const {
    return rounds::floats_of(weights, rounds::parameters_of(start.layout));
  }
};

}  // namespace frag::trainer
