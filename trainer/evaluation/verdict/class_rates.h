// SPDX-License-Identifier: Apache-2.0
//
// One class against all others: sensitivity, specificity and the ROC curve, with intervals over
// groups. Pure functions of trials that have groups, answers, and items in and outside that class.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "trainer/evaluation/metrics/shares.h"
#include "trainer/evaluation/verdict/trial.h"

namespace frag::trainer {

struct Rates {
  Estimate sensitivity, specificity;
};

// If items are called as `predicted` says.
Rates rates_of(const Trial& trial, std::uint32_t label, std::span<const std::uint32_t> predicted);

// The area under the curve, with the score interval of Newcombe (2006, method 5) for the effective
// counts of both sets. Unlike a bootstrap, it does not shrink to a point if all ranks are right.
Estimate area_under_curve(const Trial& trial, std::uint32_t label);

// The rates if items are called from each probability on, from (0, 1) to (1, 0). With more than
// `most` thresholds, it takes that many at equal distances.
std::vector<Rates> roc_curve(const Trial& trial, std::uint32_t label, std::size_t most);

}  // namespace frag::trainer
