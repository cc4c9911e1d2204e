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

// The sensitivity and specificity for the class `label`, given each item's `predicted` class.
Rates rates_of(const Trial& trial, std::uint32_t label, std::span<const std::uint32_t> predicted);

// The ROC AUC of the class `label`, with Newcombe's score interval (2006, method 5) for effective
// counts. Unlike a bootstrap, that interval does not shrink to a point if all ranks are right.
Estimate area_under_curve(const Trial& trial, std::uint32_t label);

// The ROC curve of the class `label`: its rates at falling thresholds, from sensitivity 0 to 1. If
// there are more than `most` thresholds, that many are taken at equal steps of rank.
std::vector<Rates> roc_curve(const Trial& trial, std::uint32_t label, std::size_t most);

}  // namespace frag::trainer
