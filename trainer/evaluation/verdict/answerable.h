// SPDX-License-Identifier: Apache-2.0
//
// Finds the predictions that are confident enough to need no check (selective classification).
#pragma once

#include <optional>

#include "trainer/evaluation/verdict/trial.h"

namespace frag::trainer {

struct Answerable {
  double target_accuracy = kDefaultTargetAccuracy;
  double share = 0;                           // of the items that need no check
  std::optional<double> least_probability{};  // check answers below it; absent if `share` is 0
};

// Finds the lowest threshold of probability, not below `lowest`, whose answers reach the trial's
// target accuracy even with one more mistake. `trial` needs items, groups and probabilities.
Answerable find_answerable(const Trial& trial, double lowest = 0);

}  // namespace frag::trainer
