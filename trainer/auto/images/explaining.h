// SPDX-License-Identifier: Apache-2.0
//
// The lines in which `fragtrain auto` explains its views and heads. Pure functions.
#pragma once

#include <optional>
#include <vector>

#include "trainer/auto/heads/selection.h"
#include "trainer/auto/plan/budget.h"
#include "trainer/auto/plan/choices.h"
#include "trainer/data/settings/model_card.h"

namespace frag::trainer {

// Says that the run takes `needed` seconds; absent unless that exceeds the user's `seconds` by a
// minute. `is_all` is true if `needed` covers all steps, and false if only the preparation.
std::optional<Choice> explain_overtime(const Workload& work, double needed, double seconds,
                                       bool is_all);
Choice explain_budget(const ViewBudget& budget, double seconds);
// Says that the encoder's input is smaller than its default of `usual` pixels, for lack of time.
Choice explain_shrinking(const ViewBudget& budget, std::int64_t usual);

// Says which scales of `budget` were skipped or replaced to save time, and why.
std::vector<Choice> explain_savings(const HeadChoice& choice, const ViewBudget& budget);
// Says whether the encoder is fine-tuned. `error` is the result of error_of_first_view().
Choice explain_tuning(bool tunes, std::optional<double> error);
Choice explain_scales(const Comparison& choice, const std::vector<ViewScale>& scales);
Choice explain_heads(const Comparison& choice, const std::vector<ViewScale>& scales);
// Says which depths of the encoder the heads read, and why. `card` must have the chosen depths.
Choice explain_depths(const Comparison& choice, const LearningSet& set, const ModelCard& card);

}  // namespace frag::trainer
