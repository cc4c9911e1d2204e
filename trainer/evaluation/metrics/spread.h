// SPDX-License-Identifier: Apache-2.0
//
// How much a measure varies between runs. Pure functions.
#pragma once

#include <span>

namespace frag::trainer {

struct Spread {
  double mean = 0;       // 0 without values
  double deviation = 0;  // sample deviation (n - 1); 0 for fewer than two values
};

Spread spread_of(std::span<const double> values);

// What Student's t exceeds with a probability of 2.5 %, for at least one degree of freedom.
double student_quantile(double degrees);
// The chance that it lies at least as far from 0 as `t`.
double student_p(double t, double degrees);

}  // namespace frag::trainer
