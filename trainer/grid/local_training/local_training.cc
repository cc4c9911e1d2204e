// SPDX-License-Identifier: Apache-2.0
#include "trainer/grid/local_training/local_training.h"

#include <algorithm>
#include <cmath>
#include <exception>

#include "trainer/grid/local_training/kept_optimiser.h"
#include "trainer/nn/data_parallel/group.h"

namespace frag::trainer {
namespace {

void expect_finite(const rounds::ModelWeights& weights) {
  const auto finite = [](float value) { return std::isfinite(value); };
  for (const rounds::TensorInfo& tensor : rounds::parameters_of(weights.layout)) {
    const std::vector<float>& floats = weights.of(tensor).floats;
    if (!std::all_of(floats.begin(), floats.end(), finite))
      throw LossNotFinite("the trained weights are not finite; try a lower learning rate");
  }
}

HistoryLine line_of(const EpochResult& result, std::int64_t epoch) {
  return {.epoch = epoch + 1,
          .loss = result.loss,
          .train_accuracy = result.accuracy,
          .images_per_second = result.images_per_second,
          .seconds = result.seconds};
}

// Keeps a failure of this rank until the others have ended the training, too.
class LateFailure {
 public:
  explicit LateFailure(Group* group) : group_(group) {}

  template <class Work>
  void run(const Work& work) {
    try {
      work();
    } catch (...) {
      if (group_ == nullptr) throw;
      failure_ = std::current_exception();
      group_->give_up_training();
    }
  }

  // Call when all ranks have ended.
  void rethrow() const {
    if (!failure_) return;
    group_->take_giving_up();  // there may have been no further step to end
    std::rethrow_exception(failure_);
  }

 private:
  Group* const group_;
  std::exception_ptr failure_;
};

// Makes every rank continue with the memory of rank 0.
void share_memory(Group& group, Training& training) {
  const std::string memory = group.share(training.optimiser_state());
  training.restore({}, rounds::parse_weights(memory), "the optimizer of rank 0");
}

double seconds_of(const History& history) {
  double sum = 0;
  for (const HistoryLine& line : history) sum += line.seconds;
  return sum;
}

}  // namespace

Trained train_locally(Network& network, const TaskPlan& plan, BatchFeed& feed,
                      std::uint64_t fragments, const KeptNumbers& optimiser,
                      TaskCheckpoint checkpoint, const AfterStep& after_step) {
  const TaskLength length = length_of_task(plan.training, fragments);
  const std::int64_t steps = length.steps;
  const TrainSettings settings = settings_of_task(plan, fragments);
  Group* const group = Group::current();
  Training training(network, settings);
  resume_optimiser(training, optimiser);
  if (group != nullptr) share_memory(*group, training);
  training.continue_averages(earlier_tasks(plan) * steps);
  TaskProgress progress{.all = steps};
  LateFailure failure(group);
  const auto after_batch = [&](std::int64_t) {
    ++progress.steps;
    if (after_step) failure.run([&] { after_step(progress); });
  };
  History history = checkpoint.resume(plan.lease, network, training);
  progress.steps = progress.saved = std::ssize(history) * length.steps_per_epoch;
  try {
    for (std::int64_t epoch = std::ssize(history); epoch < length.epochs; ++epoch) {
      history.push_back(line_of(training.epoch(feed, epoch, after_batch), epoch));
      if (epoch + 1 < length.epochs && checkpoint.save(network, training, history))
        progress.saved = progress.steps;
    }
  } catch (...) {
    failure.rethrow();
    throw;
  }
  failure.rethrow();
  const HistoryLine& last = history.back();
  Trained trained{.weights = network.numbers(),
                  .report = {.task = plan.lease.task,

                             .steps = steps,
                             .loss = last.loss,
                             .accuracy = last.train_accuracy,
                             .seconds = seconds_of(history)},
                  .images_per_second = last.images_per_second,
                  .optimiser = {}};
  const OptimizerState state = plan.lease.local.state;
  if (state == OptimizerState::worker) trained.optimiser = optimiser_of(training);
  if (sends_optimiser(plan.lease.local))
    trained.weights = with_optimiser(std::move(trained.weights), training, state);
  if (plan.owes) expect_finite(trained.weights);  // what is kept would spoil every later task
  return trained;
}

}  // namespace frag::trainer
