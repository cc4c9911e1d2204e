// SPDX-License-Identifier: Apache-2.0
//
// Announces the phases of `fragtrain auto` to its WholeRun, by the costs of budget.h. This decides
// only the progress that is shown.
#pragma once

#include <cstddef>

#include "trainer/auto/plan/plan.h"

namespace frag::trainer {

// Announces the expected time of cutting the images and finding their groups.
void expect_preparation(const Workload& work);
// Announces the time of features, heads and report; `viewed` items are embedded on this machine.
void expect_views(const Workload& work, const EncoderCosts& encoder, const ViewBudget& budget,
                  std::size_t viewed);

void expect_tuning(const TuningOffer& offer);

}  // namespace frag::trainer
