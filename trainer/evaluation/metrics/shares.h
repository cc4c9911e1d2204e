// SPDX-License-Identifier: Apache-2.0
//
// The interval of every accuracy, sensitivity and specificity: Wilson's, for as many independent
// items as would tell as much as these groups. Pure functions.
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
  double effective_count = 0;  // independent items that would tell as much
};

// The 95 % score interval of Wilson (1927) for a share of `count` > 0 trials.
Interval wilson_interval(double share, double count);

// The mean of at least one item's hits, each from 0 to 1. `weights` sum to 1; empty: all are equal.
Estimate estimate_share(std::span<const double> hits, std::span<const std::uint32_t> groups,
                        std::span<const double> weights = {});

// 1 where both are equal, else 0.
std::vector<double> hits_of(std::span<const std::uint32_t> truth,
                            std::span<const std::uint32_t> predicted);

// The wider interval of a cross-validation.
Estimate widened_for_folds(Estimate plain);

}  // namespace frag::trainer
