// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/objects/threshold_choice.h"

#include <algorithm>
#include <cmath>
#include <tuple>
#include <utility>

#include "trainer/auto/plan/rules.h"

namespace frag::trainer {

std::size_t best_thresholds(const ThresholdScores& all, const std::vector<std::uint32_t>& groups,
                            std::optional<std::uint32_t> without) {
  const auto count_error = [&](std::size_t candidate) {
    double labelled = 0, found = 0;
    for (const auto& [source, own] : all) {
      if (groups[source] == without) continue;
      labelled += own[candidate].labelled;
      found += own[candidate].found;
    }
    return std::abs(found - labelled) / std::max(1.0, labelled);
  };
  const double most_count_error = std::max(count_error(0), kCountErrorOfThresholds);
  std::size_t best = 0;
  double most = kPrecisionToChange;
  for (std::size_t i = 1; i < all.begin()->second.size(); ++i) {
    if (count_error(i) > most_count_error) continue;
    std::map<std::uint32_t, std::pair<double, double>> of_groups;  // the gains, and the images
    double gain = 0, images = 0, squares = 0;
    for (const auto& [source, own] : all) {
      if (groups[source] == without) continue;
      const double more = own[i].precision - own[0].precision;
      auto& [sum, count] = of_groups[groups[source]];
      std::tie(sum, count, gain, images) =
          std::tuple(sum + more, count + 1, gain + more, images + 1);
    }
    if (of_groups.size() < kTestedGroups) return 0;
    gain /= images;
    for (const auto& [group, own] : of_groups)
      squares += std::pow(own.first - gain * own.second, 2);
    const auto count = static_cast<double>(of_groups.size());
    const double error = std::sqrt(squares * count / (count - 1)) / images;
    if (gain > std::max(most, 2 * error)) std::tie(best, most) = std::pair(i, gain);
  }
  return best;
}

}  // namespace frag::trainer
