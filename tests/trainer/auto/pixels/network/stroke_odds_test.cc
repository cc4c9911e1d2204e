// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/pixels/network/stroke_odds.h"

#include <catch2/catch.hpp>

using namespace frag::trainer;

namespace {

// The pores have a fifth of the map, and vanish if their factor is below `fatal`.
double factor_of_pores(const std::vector<double>& labelled, double fatal = 0) {
  const std::vector<double> factors =
      odds_after_strokes(labelled, [&](std::span<const double> tried) {
        return tried[0] < fatal ? std::vector{0.0, 100.0} : std::vector{20.0, 80.0};
      });
  CHECK(factors[1] == 1);
  return factors[0];
}

}  // namespace

TEST_CASE("only a class that the strokes show too often gets lower odds") {
  CHECK(factor_of_pores({5, 5}) == Approx(1.0 / 16));
  CHECK(factor_of_pores({500, 5}) == Approx(1.0 / 20));
  CHECK(factor_of_pores({2, 8}) == Approx(1));
  CHECK(factor_of_pores({1, 80}) == 1);
  CHECK(factor_of_pores({0, 8}) == 1);
}

TEST_CASE("no class is lost to the correction of its odds") {
  CHECK(factor_of_pores({5, 5}, 0.2) == Approx(0.25));
  CHECK(factor_of_pores({5, 5}, 0.9) == 1);
}
