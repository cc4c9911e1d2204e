// SPDX-License-Identifier: Apache-2.0
//
// Finds confounders: what tells the classes apart without looking at structure. Pure functions of
// trials that have groups and at least two classes with items.
#pragma once

#include <optional>

#include "trainer/evaluation/verdict/findings.h"

namespace frag::trainer {

// The balanced accuracy of a nearest neighbour classifier on the trial's `moments`, cross-validated
// by its folds or else by groups. Absent without moments, or if there is nothing to hold out.
std::optional<Estimate> brightness_baseline(const Trial& trial);

// Adds one warning for all marks, margins, columns, sizes, formats and colours that predict the
// class, since they have one cause: the classes were imaged differently. `verdict` must already
// have its classes, accuracy and baseline.
void warn_of_confounders(const Trial& trial, Verdict& verdict);

}  // namespace frag::trainer
