// SPDX-License-Identifier: Apache-2.0
//
// What tells the classes apart without looking at structure. Pure functions of trials that have
// groups and at least two classes with items.
#pragma once

#include <optional>

#include "trainer/evaluation/verdict/findings.h"

namespace frag::trainer {

// The nearest neighbour on the moments, held out by the trial's folds or else by groups. Absent
// without moments, or if there is nothing to hold out.
std::optional<Estimate> brightness_baseline(const Trial& trial);

// Marks, margins, columns, sizes, formats and colour are signs of one cause: the classes were
// imaged differently. Adds one warning for all. `verdict` has its classes, accuracy and baseline.
void warn_of_giveaways(const Trial& trial, Verdict& verdict);

}  // namespace frag::trainer
