// SPDX-License-Identifier: Apache-2.0
//
// The lines in which `fragtrain auto` explains its views and heads. Pure functions.
#pragma once

#include <vector>

#include "trainer/automatic/budget.h"
#include "trainer/automatic/choices.h"
#include "trainer/automatic/heads/selection.h"

namespace frag::trainer {

// `seconds` is the user's budget.
Choice explain_budget(const ViewBudget& budget, double seconds);

// `scales` are those of the LearningSet.
Choice explain_scales(const HeadChoice& choice, const std::vector<ViewScale>& scales);
Choice explain_heads(const HeadChoice& choice, const std::vector<ViewScale>& scales);

}  // namespace frag::trainer
