// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/metrics/shares.h"

#include <algorithm>
#include <cmath>

#include "trainer/evaluation/metrics/members.h"

namespace frag::trainer {
namespace {

// Folds share training items, so their errors are not independent (Bates, Hastie and Tibshirani
// 2021). tests/trainer/evaluation/verdict/estimate_test.cc measures the coverage.
constexpr double kFoldWidening = 1.3;
// Until errors show otherwise, a group is right or wrong as a whole; this belief weighs as
// much as this many groups.
constexpr double kPriorGroups = 2;

// 1 / the variance of the weighted mean, in units of one item's, with the correlation of hits
// within groups (Kish's design effect).
double effective_count(std::span<const double> hits, std::span<const std::uint32_t> groups,
                       std::span<const double> weights, double mean) {
  double alone = 0, pairs = 0, products = 0, variance = 0, with_hits = 0, with_misses = 0;
  for (const auto& [group, items] : members_of(groups)) {
    double weight = 0, residual = 0, sum = 0;
    for (const std::uint32_t i : items) {
      const double own = weights[i] * (hits[i] - mean);
      alone += weights[i] * weights[i];
      pairs += 2 * weight * weights[i];
      products += 2 * residual * own;
      variance += own * (hits[i] - mean);
      weight += weights[i];
      residual += own;
      sum += hits[i];
    }
    if (items.size() == 1) continue;
    with_hits += sum > 0 ? 1 : 0;
    with_misses += sum < static_cast<double>(items.size()) ? 1 : 0;
  }
  const double evidence = std::min(with_hits, with_misses);
  const double seen =
      evidence > 0 && variance > 0 ? std::clamp(products / (pairs * variance), 0.0, 1.0) : 1;
  const double correlation = (evidence * seen + kPriorGroups) / (evidence + kPriorGroups);
  return 1 / (alone + correlation * pairs);
}

}  // namespace

Interval wilson_interval(double share, double count) {
  const double pull = kNormalQuantile * kNormalQuantile / count;
  const double centre = (share + pull / 2) / (1 + pull);
  const double half = std::sqrt(pull * share * (1 - share) + pull * pull / 4) / (1 + pull);
  return {share > 0 ? centre - half : 0, share < 1 ? centre + half : 1};
}

Estimate estimate_share(std::span<const double> hits, std::span<const std::uint32_t> groups,
                        std::span<const double> weights) {
  double right = 0, wrong = 0;
  for (std::size_t i = 0; i < hits.size(); ++i) {
    const double weight = weights.empty() ? 1 : weights[i];
    right += weight * hits[i];
    wrong += weight * (1 - hits[i]);
  }
  const double value = right / (right + wrong);  // exactly 1 without misses
  const std::vector equal(hits.size(), 1 / static_cast<double>(hits.size()));
  if (weights.empty()) weights = equal;
  const double count = effective_count(hits, groups, weights, value);
  return {value, wilson_interval(value, count), count};
}

std::vector<double> hits_of(std::span<const std::uint32_t> truth,
                            std::span<const std::uint32_t> predicted) {
  std::vector<double> hits(truth.size());
  for (std::size_t i = 0; i < hits.size(); ++i) hits[i] = truth[i] == predicted[i] ? 1 : 0;
  return hits;
}

Estimate widened_for_folds(Estimate plain) {
  const double value = plain.value;
  plain.interval = {std::max(0.0, value - kFoldWidening * (value - plain.interval.low)),
                    std::min(1.0, value + kFoldWidening * (plain.interval.high - value))};
  return plain;
}

}  // namespace frag::trainer
