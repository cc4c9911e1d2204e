// SPDX-License-Identifier: Apache-2.0
//
// Confidence intervals for accuracy, sensitivity and specificity: Wilson's, with the effective
// sample size of items that are correlated within groups. Pure functions.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "trainer/evaluation/metrics/bootstrap.h"

namespace frag::trainer {

inline constexpr double kNormalQuantile = 1.959964;

struct Estimate {
  double value = 0;
  Interval interval;           // 95 %
  double effective_count = 0;  // the number of independent items that would tell as much
};

// The 95 % score interval of Wilson (1927) for a share of `count` > 0 trials.
Interval wilson_interval(double share, double count);

// The mean of one or more `hits` (0 to 1) and its interval. `weights` sum to 1; empty: all equal.
Estimate estimate_share(std::span<const double> hits, std::span<const std::uint32_t> groups,
                        std::span<const double> weights = {});

// For each item, 1 if its prediction is right, else 0.
std::vector<double> hits_of(std::span<const std::uint32_t> truth,
                            std::span<const std::uint32_t> predicted);

// Widens the interval for a cross-validation, whose folds share training items and so their errors.
Estimate widened_for_folds(Estimate plain);

}  // namespace frag::trainer
