// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/objects/threshold_choice.h"

#include <catch2/catch.hpp>

using namespace frag::trainer;

TEST_CASE("other thresholds need a clear gain, three groups and a right count",
          "[threshold_choice]") {
  // The columns: the gain of each image, the objects that both candidates find of 100, the choice.
  const auto [gains, by_usual, by_other, chosen] = GENERATE(
      table<std::vector<double>, double, double, std::size_t>({{{0.1, 0.1, 0.12}, 100, 97, 1},
                                                               {{0.1, 0.1}, 100, 97, 0},
                                                               {{0.2, -0.1, 0}, 100, 97, 0},
                                                               {{0.1, 0.1, 0.12}, 100, 88, 0},
                                                               {{0.1, 0.1, 0.12}, 120, 88, 1}}));
  ThresholdScores scores;
  std::vector<std::uint32_t> groups;
  for (const double gain : gains) {
    groups.push_back(static_cast<std::uint32_t>(groups.size()));
    scores[groups.back()] = {{0.7, 100, by_usual}, {0.7 + gain, 100, by_other}};
  }
  CHECK(best_thresholds(scores, groups, std::nullopt) == chosen);
  CHECK(best_thresholds(scores, groups, 0) == 0);
}
