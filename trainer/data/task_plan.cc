// SPDX-License-Identifier: Apache-2.0
#include "trainer/data/task_plan.h"

#include <algorithm>

#include "libfrag/base/digest.h"

namespace frag::trainer {
namespace {

// With even batches, the first partition has the seed of the job, as `fragtrain fit` would.
std::uint64_t seed_of(const SampleSpec& sample, BatchOrder batches) {
  if (batches == BatchOrder::even) {
    if (sample.part == 0) return sample.seed;
    return sha256_word("local|" + std::to_string(sample.seed) + "|" + std::to_string(sample.part));
  }
  return sha256_word("local|" + std::to_string(sample.seed) + "|" + std::to_string(sample.round) +
                     "|" + std::to_string(sample.part));
}

void check_augmentation(const TrainSpec& local) {
  try {
    parse_augmentation(local.augment);
  } catch (const Error& error) {
    throw Error(Errc::bad_input, std::string("key \"augment\": ") + error.what());
  }
}

TrainSettings training_of(const rounds::Lease& lease, double proximal) {
  check_augmentation(lease.local);
  TrainSettings settings{lease.local};
  settings.seed = seed_of(lease.sample, lease.local.batches);
  settings.proximal = proximal;
  settings.rounds = lease.rounds;
  if (lease.rounds > 0) {
    const auto rounds = static_cast<double>(lease.rounds);
    settings.schedule_start = static_cast<double>(lease.round - 1) / rounds;
    settings.schedule_length = 1 / rounds;
  }
  return settings;
}

bool owes(const rounds::LocalPull& pull, const rounds::Compression& compression) {
  return compression.wire == rounds::Wire::dgc || pull.elastic.has_value();
}

}  // namespace

TaskPlan plan_task(const rounds::Lease& lease) {
  const rounds::LocalPull pull = rounds::local_pull(lease.rule, lease.local);
  TaskPlan plan{.lease = lease,
                .pace = rounds::rule_info(lease.rule.name).pace,
                .training = training_of(lease, pull.proximal),
                .pull = pull,
                .owes = owes(pull, lease.compression),
                .wanted = wanted_of(lease)};
  plan.keeps = plan.owes || lease.local.state == OptimizerState::worker ||
               lease.compression.bits_of_steps() == 1;
  if (!pull.elastic || lease.compression.wire != rounds::Wire::dgc) return plan;
  throw Error(Errc::bad_input, "rule \"" + lease.rule.name +
                                   "\" needs the complete change, but compression \"dgc\" sends "
                                   "only a part of it; use \"fp32\" or \"fp16\"");
}

std::int64_t earlier_tasks(const TaskPlan& plan) {
  return std::max<std::int64_t>(0, plan.lease.draws() - 1);
}

TrainSettings settings_of_task(const TaskPlan& plan, std::uint64_t fragments) {
  const TaskLength length = length_of_task(plan.training, fragments);
  TrainSettings settings = plan.training;
  settings.epochs = length.epochs;
  if (settings.batches == BatchOrder::even)
    settings.first_epoch = (plan.lease.draws() - 1) * settings.epochs;
  // The last epoch may be incomplete, but the schedule must end with the last step.
  settings.schedule_length *= static_cast<double>(length.epochs * length.steps_per_epoch) /
                              static_cast<double>(length.steps);
  return settings;
}

bool owes_between_tasks(const rounds::RuleSpec& rule, const TrainSpec& local,
                        const rounds::Compression& compression) {
  return owes(rounds::local_pull(rule, local), compression);
}

WantedSet wanted_of(const rounds::Lease& lease) {
  return {.dataset = lease.dataset,
          .mirrors = lease.mirrors,
          .sample = lease.sample,
          .title = "round " + std::to_string(lease.round),
          .hosted = lease.hosted};
}

}  // namespace frag::trainer
