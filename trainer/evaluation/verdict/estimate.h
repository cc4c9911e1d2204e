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

// Each item's weight in the balanced accuracy: they sum to 1, and equally for all classes.
std::vector<double> balanced_weights(const Trial& trial);

// `trial` has items and groups. `cross_validated` widens the interval.
Estimate estimate_accuracy(const Trial& trial, std::span<const std::uint32_t> predicted,
                           bool cross_validated);

// How much the balanced accuracy of `after` exceeds that of `before`, on the same items.
struct Gain {
  double value = 0;
  double error = 0;  // the standard error, over groups
};
Gain paired_gain(const Trial& trial, std::span<const std::uint32_t> before,
                 std::span<const std::uint32_t> after);

}  // namespace frag::trainer
