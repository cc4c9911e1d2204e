// SPDX-License-Identifier: Apache-2.0
//
// The balanced accuracy of predictions, and how uncertain it is. Pure functions.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "trainer/evaluation/metrics/shares.h"
#include "trainer/evaluation/verdict/trial.h"

namespace frag::trainer {

// Each item's weight in the balanced accuracy. The weights sum to 1, and all classes weigh alike.
std::vector<double> balanced_weights(const Trial& trial);

// The balanced accuracy of `predicted`, with its 95 % interval over groups, which `cross_validated`
// widens. `trial` must have items and groups.
Estimate estimate_accuracy(const Trial& trial, std::span<const std::uint32_t> predicted,
                           bool cross_validated);

// A difference in balanced accuracy between two predictions for the same items.
struct Gain {
  double value = 0;
  double error = 0;  // the standard error, over groups
};
// How much the balanced accuracy of `after` exceeds that of `before`. Both hold a class per item.
Gain paired_gain(const Trial& trial, std::span<const std::uint32_t> before,
                 std::span<const std::uint32_t> after);

}  // namespace frag::trainer
