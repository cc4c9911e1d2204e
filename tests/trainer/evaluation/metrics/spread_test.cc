// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/metrics/spread.h"

#include <catch2/catch.hpp>
#include <cmath>
#include <vector>

using namespace frag::trainer;

TEST_CASE("the deviation is the sample deviation") {
  // Mean 5; squares 9, 1, 1, 1, 0, 0, 4, 16 over 7.
  const Spread spread = spread_of(std::vector<double>{2, 4, 4, 4, 5, 5, 7, 9});
  CHECK(spread.mean == 5.0);
  CHECK(spread.deviation == Approx(std::sqrt(32.0 / 7)));
}

TEST_CASE("one value has no deviation, and no values have a mean of 0") {
  CHECK(spread_of(std::vector<double>{0.5}).mean == 0.5);
  CHECK(spread_of(std::vector<double>{0.5}).deviation == 0.0);
  CHECK(spread_of({}).mean == 0.0);
}

TEST_CASE("the quantiles of Student's t are those of the tables") {
  const auto [degrees, quantile] = GENERATE(table<double, double>(
      {{1, 12.706}, {2, 4.303}, {3, 3.182}, {5, 2.571}, {16, 2.120}, {1e6, 1.960}}));
  CHECK(student_quantile(degrees) == Approx(quantile).margin(0.01));
}
