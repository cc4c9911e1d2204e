// SPDX-License-Identifier: Apache-2.0
#include "trainer/grid/part_sizes.h"

#include <catch2/catch.hpp>

namespace frag::trainer {

TEST_CASE("parts cover the work once, with several for each worker") {
  const std::size_t count = GENERATE(1, 7, 1000, 100000);
  const std::vector<double> seconds(count, GENERATE(0.001, 1.0));
  const std::vector<std::size_t> ends = ends_of_parts(seconds, 3);
  CHECK(ends.back() == count);
  CHECK(std::ranges::adjacent_find(ends, std::greater_equal()) == ends.end());
  CHECK(ends.size() >= std::min<std::size_t>(count, 11));
  CHECK(ends.size() <= 2001);
}

}  // namespace frag::trainer
