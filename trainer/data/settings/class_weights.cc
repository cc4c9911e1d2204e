// SPDX-License-Identifier: Apache-2.0
#include "trainer/data/settings/class_weights.h"

#include <algorithm>
#include <cmath>
#include <numeric>

namespace frag::trainer {

std::vector<double> balanced_weights(std::span<const std::uint64_t> counts) {
  const auto all =
      static_cast<double>(std::accumulate(counts.begin(), counts.end(), std::uint64_t{0}));
  const auto present = static_cast<double>(counts.size()) -
                       static_cast<double>(std::count(counts.begin(), counts.end(), 0u));
  std::vector<double> weights;
  for (const std::uint64_t count : counts) {
    weights.push_back(count == 0 ? 1.0 : all / (present * static_cast<double>(count)));
  }
  return weights;
}

std::vector<double> class_weights_of(const TrainSettings& settings,
                                     std::span<const std::uint64_t> counts) {
  switch (settings.class_weighting) {
    case ClassWeighting::none:
      return {};
    case ClassWeighting::balanced:
      return balanced_weights(counts);
    case ClassWeighting::given:
      return settings.class_weights;
  }
  return {};
}

std::vector<double> logit_shifts(double tau, std::span<const std::uint64_t> counts) {
  const auto differs = [&counts](std::uint64_t count) { return count != counts.front(); };
  if (tau == 0 || std::none_of(counts.begin(), counts.end(), differs)) return {};
  const auto all =
      static_cast<double>(std::accumulate(counts.begin(), counts.end(), std::uint64_t{0}));
  std::vector<double> shifts;
  for (const std::uint64_t count : counts)
    shifts.push_back(tau * std::log(std::max(0.5, static_cast<double>(count)) / all));
  return shifts;
}

}  // namespace frag::trainer
