// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/heads/perceptron.h"

#include <catch2/catch.hpp>
#include <cmath>
#include <numeric>

#include "libfrag/base/random.h"

TEST_CASE("a perceptron learns rings, which need the gradients of its hidden layers") {
  frag::SplitMix64 random(3);
  std::vector<float> rows;
  std::vector<std::uint8_t> labels;
  while (labels.size() < 4000) {
    const double x = 2 * random.uniform() - 1, y = 2 * random.uniform() - 1;
    rows.insert(rows.end(), {static_cast<float>(50 + 10 * x), static_cast<float>(y)});
    labels.push_back(static_cast<std::uint8_t>(static_cast<int>(4 * std::hypot(x, y)) % 3));
  }
  const auto right_after = [&](int steps) {
    const std::vector<std::uint8_t> called =
        frag::trainer::fit_perceptron(rows, labels, {3, steps, {0, 0}, {0, 0}}).classify(rows);
    return std::transform_reduce(called.begin(), called.end(), labels.begin(), 0, std::plus(),
                                 std::equal_to());
  };
  CHECK(right_after(0) < 2000);
  CHECK(right_after(600) > 3800);
}
