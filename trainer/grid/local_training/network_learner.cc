// SPDX-License-Identifier: Apache-2.0
#include "trainer/grid/local_training/network_learner.h"

#include <optional>

#include "libfrag/weights/optimiser_tensors.h"
#include "trainer/distributed/worker/lease_checks.h"
#include "trainer/evaluation/metrics/probabilities.h"
#include "trainer/evaluation/metrics/scores.h"
#include "trainer/grid/local_training/class_shares.h"
#include "trainer/grid/local_training/helper.h"
#include "trainer/grid/local_training/shared_feed.h"

namespace frag::trainer {

const ModuleFile* NetworkLearner::admit(std::int64_t job, const std::string& model,
                                        const std::string& module_sha256) {
  if (model != kOwnModel) return module_of_job(job, module_sha256, modules_);
  throw Error(Errc::refused, "job " + std::to_string(job) +
                                 " trains a model that was submitted from Python; only "
                                 "libfrag.Worker with the same model can take part");
}

Network& NetworkLearner::network_for(const TaskInput& input, const rounds::ModelWeights& weights) {
  ModelCard card = input.card;
  card.seen = {};  // a result does not carry them, and they take long to write
  const std::string what = "weights version " + std::to_string(input.plan.lease.weights);
  // A module may remember more than its tensors.
  if (network_ && input.module == nullptr && to_json(network_->card()) == to_json(card) &&
      network_->adapters() == rounds::adapters_in(weights.layout)) {
    network_->load(weights, what);
  } else {
    network_.emplace(std::move(card), weights, what, input.module);
  }
  return *network_;
}

Trained NetworkLearner::train(const TaskInput& input, const rounds::ModelWeights& weights,
                              const KeptNumbers& optimiser, const AfterStep& after_step) {
  Network& network = network_for(input, weights);
  const TaskSample& sample = input.sample;
  const std::uint64_t size = sample.list.size();
  LoaderPlan reading = plan_of_task(sample, settings_of_task(input.plan, size), network.input(),
                                    earlier_tasks(input.plan));
  reading.threads = spare_threads();
  reading.class_counts = class_counts_ = sample.class_counts();
  FragmentLoader loader(*sample.access, network.normaliser(), reading);
  std::optional<SharedFeed> shared;
  if (Group* group = Group::current()) {
    share_task(*group, input.plan, network, size);
    shared.emplace(*group, &loader);
  }
  BatchFeed& feed = shared ? static_cast<BatchFeed&>(*shared) : loader;
  Trained trained =
      train_locally(network, input.plan, feed, size, optimiser,
                    TaskCheckpoint(input.checkpoint, sample.access->catalog().id()), after_step);
  trained.report.fragments = distinct_fragments(reading);
  return trained;
}

void NetworkLearner::weigh(rounds::ModelWeights& change, const TaskInput& input) {
  if (input.plan.lease.local.logit_adjustment > 0)
    weigh_classes(change, input.start, input.card, class_counts_);
}

rounds::Measurement NetworkLearner::measure(const rounds::EvaluationLease& lease,
                                            const rounds::ModelWeights& weights,
                                            const FragmentSet& set, const ModuleFile* module) {
  return measure_version(lease, weights, set, module);
}

TaskResult do_task(const TaskInput& input, TaskMemory& memory, const AfterStep& after_step) {
  NetworkLearner learner;
  return do_task(learner, input, memory, after_step);
}

rounds::Measurement measure_version(const rounds::EvaluationLease& lease,
                                    const rounds::ModelWeights& weights, const FragmentSet& set,
                                    const ModuleFile* module) {
  Network network(card_of_lease(lease, weights.layout), rounds::trained_network(weights),
                  "weights version " + std::to_string(lease.weights), module);
  rounds::Measurement measured{.round = lease.round,
                               .weights = lease.weights,
                               .fragments = static_cast<std::int64_t>(set.size()),
                               .accuracy = 0,
                               .loss = kLargestCrossEntropy};
  try {
    const SetScore score = network.score(set);
    measured.accuracy = score.accuracy;
    measured.loss = score.cross_entropy;
  } catch (const NoNumbers&) {
    // Report the worst result: the job must learn that its training diverged, and the aggregator
    // must not offer the version again.
  }
  return measured;
}

}  // namespace frag::trainer
