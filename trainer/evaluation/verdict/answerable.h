// SPDX-License-Identifier: Apache-2.0
//
// Which answers are sure enough to need no check (selective classification). A pure function.
#pragma once

#include <optional>

#include "trainer/evaluation/verdict/trial.h"

namespace frag::trainer {

struct Answerable {
  double target_accuracy = kUsualTargetAccuracy;
  double share = 0;                           // of the items
  std::optional<double> least_probability{};  // absent if the share is 0
};

// The most answers, from the surest on, that reach the trial's target even with one more mistake.
// `trial` has items, groups and answers. None has a probability below `lowest`.
Answerable find_answerable(const Trial& trial, double lowest = 0);

}  // namespace frag::trainer
