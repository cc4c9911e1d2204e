// SPDX-License-Identifier: Apache-2.0
#include "trainer/jobs/worker/local_training.h"

#include <algorithm>
#include <cmath>
#include <exception>
#include <unordered_set>

#include "trainer/jobs/worker/kept_optimiser.h"
#include "trainer/ranks/group.h"

namespace frag::trainer {
namespace {

// Passes on the epochs of another feed, up to this many batches in total.
class WindowFeed : public BatchFeed {
 public:
  WindowFeed(BatchFeed& epochs, std::int64_t batches) : epochs_(epochs), left_(batches) {}

  // Counts batches that an earlier process trained on, which had these fragments.
  void skip(std::int64_t batches, const std::vector<FragmentId>& ids) {
    left_ -= batches;
    seen_.insert(ids.begin(), ids.end());
  }

  std::int64_t left() const { return left_; }
  bool finished() const { return left_ == 0; }
  std::int64_t distinct() const { return static_cast<std::int64_t>(seen_.size()); }

  EpochOutline begin(std::int64_t epoch, std::int64_t step) override {
    return epochs_.begin(epoch, step);
  }
  const Batch* next() override {
    const Batch* batch = finished() ? nullptr : epochs_.next();
    if (batch == nullptr) return nullptr;
    --left_;
    seen_.insert(batch->ids.begin(), batch->ids.end());
    return batch;
  }

 private:
  BatchFeed& epochs_;
  std::int64_t left_;
  std::unordered_set<FragmentId> seen_;
};

void expect_finite(const rounds::ModelWeights& weights) {
  const auto finite = [](float value) { return std::isfinite(value); };
  for (const rounds::TensorInfo& tensor : rounds::parameters_of(weights.layout)) {
    const std::vector<float>& floats = weights.of(tensor).floats;
    if (!std::all_of(floats.begin(), floats.end(), finite))
      throw LossNotFinite("the trained weights are not finite; try a lower learning rate");
  }
}

// The plan's settings for a task of this many steps. The task continues the epochs and the schedule
// of the partition's earlier tasks.
TrainSettings settings_of(const TaskPlan& plan, std::int64_t steps, std::int64_t steps_per_epoch) {
  TrainSettings settings = plan.training;
  settings.epochs = (steps + steps_per_epoch - 1) / steps_per_epoch;
  if (settings.batches == BatchOrder::even)
    settings.first_epoch = (plan.lease.draws() - 1) * settings.epochs;
  // The last epoch may be incomplete, but the schedule must end with the last step.
  settings.schedule_length *=
      static_cast<double>(settings.epochs * steps_per_epoch) / static_cast<double>(steps);
  if (const Group* group = Group::current()) {
    settings.rank = group->rank();
    settings.ranks = group->ranks();
  }
  return settings;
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

// The number of distinct fragments that all ranks trained on, if this one trained on `own`.
std::int64_t distinct_of_all(std::int64_t own, const FragmentSet& set, Group* group) {
  if (group == nullptr) return own;
  std::vector<double> sum{static_cast<double>(own)};
  group->sum(sum);
  // After an epoch, ranks have fragments in common, but together they had all.
  const std::unordered_set<FragmentId> all(set.ids().begin(), set.ids().end());
  return std::min(static_cast<std::int64_t>(sum[0]), static_cast<std::int64_t>(all.size()));
}

double seconds_of(const History& history) {
  double sum = 0;
  for (const HistoryLine& line : history) sum += line.seconds;
  return sum;
}

}  // namespace

Trained train_locally(Network& network, const TaskPlan& plan, const FragmentSet& set,
                      const KeptNumbers& optimiser, TaskCheckpoint checkpoint,
                      const AfterStep& after_step) {
  const auto fragments = static_cast<std::int64_t>(set.size());
  const std::int64_t steps_per_epoch = (fragments + plan.training.batch - 1) / plan.training.batch;
  const std::int64_t steps =
      plan.lease.local.steps > 0 ? plan.lease.local.steps : plan.training.epochs * steps_per_epoch;
  const TrainSettings settings = settings_of(plan, steps, steps_per_epoch);
  Group* const group = Group::current();
  Training training(network, settings);
  resume_optimiser(training, optimiser);
  if (group != nullptr) share_memory(*group, training);
  training.continue_averages(std::max<std::int64_t>(0, plan.lease.draws() - 1) * steps);
  SetFeed epochs(set, network.normaliser(), settings, network.card().classes.size());
  WindowFeed window(epochs, steps);
  TaskProgress progress{.all = steps};
  LateFailure failure(group);
  const auto after_batch = [&](std::int64_t) {
    progress.steps = steps - window.left();
    if (after_step) failure.run([&] { after_step(progress); });
  };
  History history = checkpoint.resume(plan.lease, network, training);
  if (!history.empty()) {
    progress.saved = static_cast<std::int64_t>(history.size()) * steps_per_epoch;
    window.skip(progress.saved, set.ids());
  }
  try {
    while (!window.finished()) {
      const auto epoch = static_cast<std::int64_t>(history.size());
      history.push_back(line_of(training.epoch(window, epoch, after_batch), epoch));
      if (window.finished()) break;
      if (checkpoint.save(network, training, history)) progress.saved = steps - window.left();
    }
  } catch (const Error&) {
    failure.rethrow();
    throw;
  }
  const std::int64_t distinct = distinct_of_all(window.distinct(), set, group);
  failure.rethrow();
  const HistoryLine& last = history.back();
  Trained trained{.weights = network.numbers(),
                  .report = {.task = plan.lease.task,
                             .fragments = distinct,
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
