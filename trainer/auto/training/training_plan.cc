// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/training/training_plan.h"

#include <algorithm>
#include <array>
#include <cmath>

#include "libfrag/base/text.h"
#include "trainer/auto/scratch_plan.h"

namespace frag::trainer {
namespace {

// Passes over the images: the least that add to the heads, those before a larger input pays, and
// those after which little is gained.
constexpr double kLeastPasses = 8, kPassesBeforeInput = 30, kMostPasses = 200;
constexpr std::array<std::int64_t, 4> kTrainedInputs{32, 48, 64, 96};
// Of all nodes together. Smaller ones are for trainings that would have fewer steps.
constexpr double kLargestBatch = 256, kSmallestBatch = 64, kEnoughSteps = 1000;
constexpr std::int64_t kStepsOfRound = 8, kMostNodes = 16;

double seconds_of_pass(const TrainingBudget& budget, std::int64_t input) {
  InputShape shape = budget.shape;
  shape.edge = input;
  const auto batch = static_cast<std::int64_t>(kLargestBatch);
  return static_cast<double>(budget.images) / kLargestBatch *
         seconds_of_step(shape, budget.classes, batch);
}

std::int64_t input_for(const TrainingBudget& budget, double seconds) {
  std::int64_t input = kTrainedInputs.front();
  for (const std::int64_t larger : kTrainedInputs) {
    if (larger <= budget.fragments.edge &&
        kPassesBeforeInput * seconds_of_pass(budget, larger) <= seconds)
      input = larger;
  }
  return input;
}

const char* augmentation_of(const TrainedFragments& fragments) {
  if (fragments.upright) return "mirror,shift";
  return fragments.kind == TrainedFragments::Kind::images ? "turns,shift" : "rotate,mirror";
}

}  // namespace

ViewScale TrainedFragments::scale(std::int64_t input) const {
  constexpr std::int64_t kTurns = 4, kTiles = 12;
  if (kind == Kind::tiles) return {edge, input, kTiles, 0, !upright};
  return {0, input, upright ? 1 : kTurns, 0, !upright};
}

double least_training_seconds(const TrainingBudget& budget) {
  return kLeastPasses * seconds_of_pass(budget, kTrainedInputs.front());
}

std::string plan_training(const TrainingBudget& budget, double seconds, const std::string& name) {
  const std::int64_t input = input_for(budget, seconds),
                     nodes = std::min(budget.workers, kMostNodes);
  const double share_of_workers = static_cast<double>(nodes) / static_cast<double>(budget.workers);
  const double passes = std::clamp(share_of_workers * seconds / seconds_of_pass(budget, input),
                                   kLeastPasses, kMostPasses);
  const double fragments = passes * static_cast<double>(budget.images);
  const double of_all = std::clamp(fragments / kEnoughSteps, kSmallestBatch, kLargestBatch);
  const auto batch =
      static_cast<std::int64_t>(std::max(kSmallestBatch, of_all / static_cast<double>(nodes)));
  const auto rounds = static_cast<std::int64_t>(
      std::ceil(fragments / static_cast<double>(nodes * batch * kStepsOfRound)));
  // The method's rate of 0.24 is for batches of 1,000 and more.
  const double rate =
      std::clamp(0.24 * std::sqrt(static_cast<double>(nodes * batch) / 1000), 0.12, 0.24);

  std::string text =
      "# fragtrain auto trains this job. To repeat it on one machine:\n"
      "#   fragtrain simulate job.toml --data copy.frag --weights trained.safetensors\n";
  const auto add = [&text](const char* key, const Json& value) {
    text += std::string(key) + " = " + value.dump() + "\n";
  };
  add("name", name);
  add("model", kScratchModel);
  add("input", input);
  add("nodes", nodes);
  add("rounds", rounds);
  text += "\n[local]\n";
  add("batch", batch);
  text += "learning_rate = " + format_fixed(rate, 2) + "\n";
  add("augment", augmentation_of(budget.fragments));
  add("pad", budget.fragments.kind == TrainedFragments::Kind::objects);
  text += "\n[sample]\n";
  add("count", batch * kStepsOfRound);
  add("balance", "none");
  add("repeats", true);
  add("seed", budget.seed & INT64_MAX);
  return text;
}

}  // namespace frag::trainer
