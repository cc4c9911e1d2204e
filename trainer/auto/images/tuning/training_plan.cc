// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/images/tuning/training_plan.h"

#include <algorithm>
#include <cmath>

#include "trainer/auto/encoder/usual_encoder.h"
#include "trainer/auto/plan/rules.h"
#include "trainer/nn/network.h"

namespace frag::trainer {
namespace {

// The rate of adapters follows from the runs in docs/explanation/results.md. The others are
// estimates.
constexpr std::int64_t kAdapterRank = 8;
// For batches of kSmallestBatch on one node.
constexpr double kRateOfAdapters = 5e-4, kRateOfWeights = 2e-4, kRateOfHead = 1e-3;
// Of all nodes together. A larger one is for trainings that still have enough steps.
constexpr double kSmallestBatch = 16, kLargestBatch = 64, kEnoughSteps = 1000;
// A processor is a fifth slower on a batch of 8, so only more than two nodes get one.
constexpr std::int64_t kSmallestBatchOfNode = 8;
// A round takes about a second besides its steps. Nodes drift apart within it; one alone cannot.
constexpr std::int64_t kStepsOfRound = 16, kStepsOfRoundAlone = 32;

bool has_adapters(const TrainingBudget& budget) {
  return budget.encoder.model == kTransformer;
}

double fragments_of_pass(const TrainingBudget& budget) {
  return static_cast<double>(budget.images) *
         std::min(budget.fragments.per_image, kMostFragmentsOfImage);
}

// Ascending. DINOv2-S has 98, 126, 154 and 224 px. Fragments are enlarged at most twice, except to
// the first.
std::vector<std::int64_t> inputs_to_tune(const TrainingBudget& budget) {
  if (budget.has_input) return {budget.encoder.input};
  std::vector<std::int64_t> inputs;
  for (const std::int64_t sixteenths : {7, 9, 11, 16}) {
    const std::int64_t input = input_near(budget.encoder, budget.encoder.input * sixteenths / 16);
    if (inputs.empty() || input <= 2 * budget.fragments.edge) inputs.push_back(input);
  }
  return inputs;
}

double seconds_of_view(const TrainingBudget& budget, std::int64_t input) {
  return seconds_of({.input = input}, costs_of(budget.encoder));
}

double seconds_of_fragment(const TrainingBudget& budget, std::int64_t input) {
  return (has_adapters(budget) ? kViewsWithAdapters : kViewsWithout) *
         seconds_of_view(budget, input);
}

// The four layers of a block have 16 times its width as inputs and outputs, in the usual shape.
std::int64_t tuned_weights(const TrainingBudget& budget) {
  const ModelCard& card = budget.encoder;
  if (!has_adapters(budget)) return parameter_count(card.model, card.channels, 2);
  return 16 * kAdapterRank * card.transformer.width * card.transformer.depth;
}

// Adam's steps have one length whatever their noise, so the mean over nodes shortens them by the
// root of their number. A larger batch allows longer steps in the same way (Malladi et al. 2022).
Json local_settings(const TrainingBudget& budget, std::int64_t nodes, std::int64_t batch) {
  const double faster =
      std::min(kMostFaster,
               static_cast<double>(nodes) * std::sqrt(static_cast<double>(batch) / kSmallestBatch));
  const double rate = has_adapters(budget) ? kRateOfAdapters : kRateOfWeights;
  Json local{{"batch", batch},
             {"optimizer", "adamw"},
             {"learning_rate", std::round(1e5 * rate * faster) / 1e5},
             {"head_rate", kRateOfHead / rate},
             {"weight_decay", 0.05},
             {"schedule", "linear"},
             {"warmup", 0.1},
             {"clip", 1},
             {"label_smoothing", 0.05},
             {"logit_adjustment", 0},
             {"freeze", (stages_of(budget.encoder) + 2) / 4},
             {"augment", budget.fragments.augmentation()},
             {"pad", budget.fragments.kind == TunedFragments::Kind::objects},
             {"precision", budget.allows_mixed_precision ? "auto" : "full"}};
  if (has_adapters(budget)) local["adapters"] = kAdapterRank;
  return local;
}

}  // namespace

bool has_enough_to_tune(const TunedFragments& fragments, std::uint64_t images) {
  return static_cast<double>(images) * std::min(fragments.per_image, kMostFragmentsOfImage) >=
         kLeastToTune;
}

double training_seconds(const TrainingBudget& budget, std::int64_t input, std::uint64_t fragments) {
  constexpr double kViewsToBegin = 1000;  // from which the last layer is fitted
  const double views = std::min(kViewsToBegin, fragments_of_pass(budget)) +
                       static_cast<double>(budget.held_back) *
                           static_cast<double>(budget.fragments.scale(input).most);
  return views * seconds_of_view(budget, input) +
         static_cast<double>(fragments) * seconds_of_fragment(budget, input);
}

double least_training_seconds(const TrainingBudget& budget) {
  return training_seconds(budget, inputs_to_tune(budget).front(),
                          std::max(kLeastTunedFragments, budget.images));
}

double seconds_worth_views(const TrainingBudget& budget) {
  return training_seconds(budget, inputs_to_tune(budget).front(),
                          std::max(kFragmentsWorthViews, budget.images));
}

std::string plan_training(const TrainingBudget& budget, double seconds, const std::string& name) {
  const std::int64_t nodes = std::min(budget.workforce.workers, kMostNodes);
  seconds *= static_cast<double>(nodes) / static_cast<double>(budget.workforce.workers);
  const auto fitting = [&](std::int64_t input) {
    return (seconds - training_seconds(budget, input, 0)) / seconds_of_fragment(budget, input);
  };
  const std::vector<std::int64_t> inputs = inputs_to_tune(budget);
  std::int64_t input = inputs.front();
  for (const std::int64_t larger : inputs) {
    if (fitting(larger) >= kPassesBeforeInput * fragments_of_pass(budget)) input = larger;
    // A few whole images teach only the last layer, which gains from every detail.
    if (budget.fragments.kind == TunedFragments::Kind::images &&
        !has_enough_to_tune(budget.fragments, budget.images) && fitting(larger) > 0)
      input = larger;
  }
  const double fragments =
      std::max(static_cast<double>(budget.least_fragments),
               std::min(fitting(input), kMostPasses * fragments_of_pass(budget)));
  const double least = nodes == 1 ? kSmallestBatch : 2 * kSmallestBatch;
  const double of_all = std::clamp(fragments / kEnoughSteps, least, kLargestBatch);
  const std::int64_t batch =
      std::max(kSmallestBatchOfNode, static_cast<std::int64_t>(of_all) / nodes / 4 * 4);
  const RoundPlan round = plan_round(
      {.steps = static_cast<double>(nodes == 1 ? kStepsOfRoundAlone : kStepsOfRound),
       .all_steps = fragments / static_cast<double>(nodes * batch),
       .seconds_of_step = static_cast<double>(batch) * seconds_of_fragment(budget, input),
       .weights = tuned_weights(budget)},
      budget.workforce);
  const double all_steps = std::ceil(fragments / static_cast<double>(nodes * batch));
  const std::int64_t count = batch * std::llround(std::min(round.steps, all_steps));

  Json job{{"name", name}};
  job.update(budget.weights);
  job.update({{"input", input},
              {"nodes", nodes},
              {"rounds", std::max<std::int64_t>(
                             1, std::llround(fragments / static_cast<double>(nodes * count)))},
              {"quorum", kQuorum}});
  const Json sample{{"count", count},
                    {"balance", budget.natural_frequencies ? "none" : "class"},
                    {"repeats", true},
                    {"seed", budget.seed & INT64_MAX}};
  return job_text(job, local_settings(budget, nodes, batch), sample, {{"name", "mean"}}) +
         round.text;
}

}  // namespace frag::trainer
