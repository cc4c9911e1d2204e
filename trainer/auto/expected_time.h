// SPDX-License-Identifier: Apache-2.0
//
// Announces the phases of `fragtrain auto` to its WholeRun, by the costs of budget.h. This decides
// only the progress that is shown.
#pragma once

#include <cstddef>

#include "trainer/auto/budget.h"

namespace frag::trainer {

// Cutting, and finding the groups.
void expect_preparation(const Workload& work);
// The features of all views and their heads. A grid tells its own progress for the features.
void expect_views(const Workload& work, const EncoderCosts& encoder, const ViewBudget& budget,
                  bool on_grid);
void expect_heads(const Workload& work, const EncoderCosts& encoder, std::size_t scales);

// A network that trains after the heads have been written.
void expect_training(double seconds);

}  // namespace frag::trainer
