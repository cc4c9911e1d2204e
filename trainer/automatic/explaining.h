// SPDX-License-Identifier: Apache-2.0
//
// The lines in which `fragtrain auto` explains its views and heads. Pure functions.
#pragma once

#include <vector>

#include "trainer/automatic/budget.h"
#include "trainer/automatic/choices.h"
#include "trainer/automatic/heads/selection.h"
#include "trainer/settings/model_card.h"

namespace frag::trainer {

// `seconds` is the user's budget.
Choice explain_budget(const ViewBudget& budget, double seconds);

// `scales` are those of the LearningSet.
Choice explain_scales(const HeadChoice& choice, const std::vector<ViewScale>& scales);
Choice explain_heads(const HeadChoice& choice, const std::vector<ViewScale>& scales);
// `card` has the chosen depths.
Choice explain_depths(const HeadChoice& choice, const LearningSet& set, const ModelCard& card);

}  // namespace frag::trainer
