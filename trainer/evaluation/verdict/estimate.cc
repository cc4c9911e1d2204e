// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/verdict/estimate.h"

#include <cmath>

#include "trainer/evaluation/metrics/members.h"

namespace frag::trainer {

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
  const Estimate plain =
      estimate_share(hits_of(trial.truth, predicted), trial.groups, balanced_weights(trial));
  return cross_validated ? widened_for_folds(plain) : plain;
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
