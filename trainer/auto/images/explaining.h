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

// `seconds` is the user's budget. Absent unless `needed` is clearly more. `is_all`: that is the
// time of all steps, not only of the preparation.
std::optional<Choice> explain_overtime(const Workload& work, double needed, double seconds,
                                       bool is_all);
Choice explain_budget(const ViewBudget& budget, double seconds);
// If the budget shrinks the input; `usual` is that of the encoder.
Choice explain_shrinking(const ViewBudget& budget, std::int64_t usual);

// `budget` has the scales of the LearningSet. These lines say which were computed, and why.
std::vector<Choice> explain_savings(const HeadChoice& choice, const ViewBudget& budget);
// `error` as error_of_first_view() gives it.
Choice explain_tuning(bool tunes, std::optional<double> error);
Choice explain_scales(const Comparison& choice, const std::vector<ViewScale>& scales);
Choice explain_heads(const Comparison& choice, const std::vector<ViewScale>& scales);
// `card` has the chosen depths.
Choice explain_depths(const Comparison& choice, const LearningSet& set, const ModelCard& card);

}  // namespace frag::trainer
