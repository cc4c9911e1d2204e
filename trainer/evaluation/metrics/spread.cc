// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/metrics/spread.h"

#include <algorithm>
#include <cmath>
#include <numbers>
#include <numeric>
#include <vector>

namespace frag::trainer {

Spread spread_of(std::span<const double> values) {
  if (values.empty()) return {};
  const auto count = static_cast<double>(values.size());
  const double mean = std::accumulate(values.begin(), values.end(), 0.0) / count;
  if (values.size() < 2) return {.mean = mean};
  double squares = 0;
  for (const double value : values) squares += (value - mean) * (value - mean);
  return {.mean = mean, .deviation = std::sqrt(squares / (count - 1))};
}

// With t = sqrt(degrees) tan(a), the density of the angle a is proportional to cos(a)^(degrees -
// 1).
double student_quantile(double degrees) {
  constexpr int kSteps = 4000;
  constexpr double kCovered = 0.95, kReach = 10;
  const double step = std::min(std::numbers::pi / 2, kReach / std::sqrt(degrees)) / kSteps;
  std::vector<double> below{0};
  for (int i = 0; i < kSteps; ++i)
    below.push_back(below.back() + std::pow(std::cos((i + 0.5) * step), degrees - 1));
  const double wanted = kCovered * below.back();
  const auto last = std::ranges::upper_bound(below, wanted) - 1;
  const double steps =
      static_cast<double>(last - below.begin()) + (wanted - *last) / (last[1] - *last);
  return std::sqrt(degrees) * std::tan(steps * step);
}

// The tail is summed by itself, so that a small p keeps its digits.
double student_p(double t, double degrees) {
  constexpr int kSteps = 4000;
  constexpr double kReach = 10;
  const auto beyond = [degrees](double angle) {
    const double step =
        std::min(std::numbers::pi / 2 - angle, kReach / std::sqrt(degrees)) / kSteps;
    double sum = 0;
    for (int i = 0; i < kSteps; ++i)
      sum += std::pow(std::abs(std::cos(angle + (i + 0.5) * step)), degrees - 1);
    return sum * step;
  };
  return std::min(1.0, beyond(std::atan(std::abs(t) / std::sqrt(degrees))) / beyond(0));
}

}  // namespace frag::trainer
