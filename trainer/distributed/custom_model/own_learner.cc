// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/custom_model/own_learner.h"

#include <algorithm>
#include <chrono>
#include <cmath>

#include "libfrag/weights/optimiser_tensors.h"
#include "trainer/data/batch_feed.h"
#include "trainer/distributed/custom_model/own_job.h"
#include "trainer/distributed/custom_model/own_tensors.h"
#include "trainer/distributed/worker/lease_checks.h"
#include "trainer/distributed/worker/optimiser_numbers.h"
#include "trainer/evaluation/metrics/probabilities.h"

namespace frag::trainer {
namespace {

void check_lease_for_own_training(const rounds::Lease& lease) {
  check_rule_for_own_training(lease.rule, lease.local);
  if (lease.local.freeze != 0 || lease.local.adapters > 0) {
    throw Error(Errc::refused, "job " + std::to_string(lease.job) +
                                   " freezes layers, which your own training would change; submit "
                                   "it without freeze and adapters");
  }
  if (!sends_optimiser(lease.local)) return;
  throw Error(Errc::refused, "job " + std::to_string(lease.job) +
                                 " averages the memory of fragtrain's optimizer, which your own "
                                 "training lacks; submit it without ema and state = \"mean\"");
}

}  // namespace

OwnAnswer OwnLearner::call(const OwnTask& task) const {
  check_same_tensors(task.weights.layout, model_, "this worker's model");
  OwnAnswer answer;
  try {
    answer = code_(task);
  } catch (...) {
    task.batches.rethrow_given_up();
    throw;
  }
  task.batches.rethrow_failure();
  if (task.batches.steps() == 0) {
    throw Error(Errc::usage,
                "the function took no batch from the loader; to use this worker's "
                "own images, pass their dataset as data");
  }
  return answer;
}

Trained OwnLearner::train(const TaskInput& input, const rounds::ModelWeights& weights,
                          const KeptNumbers& /*optimiser*/, const AfterStep& after_step) {
  const rounds::Lease& lease = input.plan.lease;
  check_lease_for_own_training(lease);
  const auto begin = std::chrono::steady_clock::now();
  const auto batches = batches_of_task(input, after_step);
  OwnAnswer answer = call({weights, input.card, *batches, lease.round, lease.part});
  const double seconds =
      std::chrono::duration<double>(std::chrono::steady_clock::now() - begin).count();
  Trained trained{
      .weights = in_layout(weights.layout, std::move(answer.weights), "the function's result"),
      .report = {.task = lease.task,
                 .fragments = batches->distinct_fragments(),
                 .steps = batches->steps(),
                 .loss = answer.loss,
                 .accuracy = answer.accuracy,
                 .seconds = seconds},
      .images_per_second = static_cast<double>(batches->images()) / seconds,
      .optimiser = {}};
  const std::string name = first_not_finite(trained.weights);
  if (name.empty() && std::isfinite(answer.loss)) return trained;
  throw LossNotFinite((name.empty() ? "the loss" : rounds::tensor_named(name)) +
                      " is not finite; try a lower learning rate");
}

rounds::Measurement OwnLearner::measure(const rounds::EvaluationLease& lease,
                                        const rounds::ModelWeights& weights, const FragmentSet& set,
                                        const ModuleFile* /*module*/) {
  const ModelCard card = card_of_lease(lease, weights.layout);
  const auto batches = batches_of_set(set, card);
  const OwnAnswer answer = call({rounds::trained_network(weights), card, *batches, lease.round});
  if (answer.loss < 0)
    throw Error(Errc::usage, "the measured loss is negative; return the mean cross-entropy");
  const bool finite = std::isfinite(answer.loss);
  return {.round = lease.round,
          .weights = lease.weights,
          .fragments = std::min(batches->images(), static_cast<std::int64_t>(set.size())),
          .accuracy = finite ? answer.accuracy : 0,
          .loss = finite ? answer.loss : kLargestCrossEntropy};
}

}  // namespace frag::trainer
