// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/pixels/network/stroke_odds.h"

#include <algorithm>
#include <cmath>

namespace frag::trainer {

std::vector<double> odds_after_strokes(std::span<const double> labelled,
                                       const MappedAreas& areas_with) {
  constexpr double kLeastFactor = 1.0 / 20, kLeastKept = 0.5;
  // Bayes' rule has the power 1. But the sampling and the Dice loss favour a rare class once more.
  constexpr double kPower = 2;
  constexpr int kAttempts = 3;
  std::vector<double> none(labelled.size(), 1), factors = none;
  const std::vector<double> areas = areas_with(none);
  const auto commonest = static_cast<std::size_t>(std::ranges::max_element(areas) - areas.begin());
  for (std::size_t c = 0; c < factors.size(); ++c) {
    if (labelled[c] == 0 || areas[c] == 0) continue;
    const double ratio = areas[c] / areas[commonest] * labelled[commonest] / labelled[c];
    factors[c] = std::clamp(std::pow(ratio, kPower), kLeastFactor, 1.0);
  }
  const auto is_kept = [](double after, double before) { return after >= kLeastKept * before; };
  for (int attempt = 0; attempt < kAttempts; ++attempt) {
    if (std::ranges::equal(areas_with(factors), areas, is_kept)) return factors;
    for (double& factor : factors) factor = std::sqrt(factor);
  }
  return none;
}

}  // namespace frag::trainer
