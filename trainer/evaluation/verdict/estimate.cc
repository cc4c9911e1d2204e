// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/verdict/estimate.h"

#include <algorithm>
#include <cmath>

#include "trainer/evaluation/measures/members.h"

namespace frag::trainer {
namespace {

constexpr double kNormalQuantile = 1.959964;
// Folds share training items, so their errors are not independent (Bates, Hastie and Tibshirani
// 2021). tests/trainer/evaluation/verdict/estimate_test.cc measures the coverage.
constexpr double kFoldWidening = 1.3;
// Until errors show otherwise, a group is right or wrong as a whole; this belief weighs as
// much as this many groups.
constexpr double kPriorGroups = 2;

// 1 / the variance of the weighted mean, in units of one item's, with the correlation of hits
// within groups (Kish's design effect).
double effective_count(const Trial& trial, const std::vector<double>& weights,
                       std::span<const std::uint32_t> predicted, double accuracy) {
  double alone = 0, pairs = 0, products = 0, with_hits = 0, with_misses = 0;
  for (const auto& [group, items] : members_of(trial.groups)) {
    double weight = 0, residual = 0;
    std::size_t hits = 0;
    for (const std::uint32_t i : items) {
      const bool hit = predicted[i] == trial.truth[i];
      const double own = weights[i] * ((hit ? 1 : 0) - accuracy);
      alone += weights[i] * weights[i];
      pairs += 2 * weight * weights[i];
      products += 2 * residual * own;
      weight += weights[i];
      residual += own;
      hits += hit ? 1 : 0;
    }
    if (items.size() == 1) continue;
    with_hits += hits > 0 ? 1 : 0;
    with_misses += hits < items.size() ? 1 : 0;
  }
  const double evidence = std::min(with_hits, with_misses);
  const double seen =
      evidence > 0 ? std::clamp(products / (pairs * accuracy * (1 - accuracy)), 0.0, 1.0) : 1;
  const double correlation = (evidence * seen + kPriorGroups) / (evidence + kPriorGroups);
  return 1 / (alone + correlation * pairs);
}

Interval widened(Interval plain, double value) {
  return {std::max(0.0, value - kFoldWidening * (value - plain.low)),
          std::min(1.0, value + kFoldWidening * (plain.high - value))};
}

}  // namespace

Interval wilson_interval(double share, double count) {
  const double pull = kNormalQuantile * kNormalQuantile / count;
  const double centre = (share + pull / 2) / (1 + pull);
  const double half = std::sqrt(pull * share * (1 - share) + pull * pull / 4) / (1 + pull);
  return {share > 0 ? centre - half : 0, share < 1 ? centre + half : 1};
}

std::vector<double> balanced_weights(const Trial& trial) {
  const Members classes = members_of(trial.truth);
  std::vector<double> weights(trial.truth.size());
  for (const auto& [number, items] : classes) {
    for (const std::uint32_t i : items)
      weights[i] = 1 / static_cast<double>(classes.size() * items.size());
  }
  return weights;
}

Estimate estimate_accuracy(const Trial& trial, std::span<const std::uint32_t> predicted,
                           bool cross_validated) {
  const std::vector<double> weights = balanced_weights(trial);
  double hits = 0, misses = 0;
  for (std::size_t i = 0; i < weights.size(); ++i)
    (predicted[i] == trial.truth[i] ? hits : misses) += weights[i];
  const double value = hits / (hits + misses);  // exactly 1 without misses
  const double count = effective_count(trial, weights, predicted, value);
  const Interval plain = wilson_interval(value, count);
  return {value, cross_validated ? widened(plain, value) : plain, count};
}

Gain paired_gain(const Trial& trial, std::span<const std::uint32_t> before,
                 std::span<const std::uint32_t> after) {
  const std::vector<double> weights = balanced_weights(trial);
  const auto change = [&](std::size_t i) {
    return (after[i] == trial.truth[i] ? 1.0 : 0.0) - (before[i] == trial.truth[i] ? 1.0 : 0.0);
  };
  Gain gain;
  for (std::size_t i = 0; i < weights.size(); ++i) gain.value += weights[i] * change(i);
  double variance = 0;
  for (const auto& [group, items] : members_of(trial.groups)) {
    double residual = 0;
    for (const std::uint32_t i : items) residual += weights[i] * (change(i) - gain.value);
    variance += residual * residual;
  }
  gain.error = std::sqrt(variance);
  return gain;
}

}  // namespace frag::trainer
