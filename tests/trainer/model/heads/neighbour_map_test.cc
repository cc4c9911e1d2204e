// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/heads/neighbour_map.h"

#include <algorithm>
#include <catch2/catch.hpp>
#include <cmath>

#include "libfrag/base/random.h"

namespace frag::trainer {
namespace {

constexpr std::size_t kClouds = 7;

// Item i is in cloud i modulo kClouds.
Bags clouds_of(std::size_t items, double noise) {
  SplitMix64 random(1);
  Bags bags(kClouds);
  for (std::size_t item = 0; item < items; ++item) {
    std::vector<float> view(kClouds);
    for (float& value : view) value = static_cast<float>(noise * random.uniform());
    view[item % kClouds] += 1;
    bags.add(view);
  }
  return bags;
}

}  // namespace

TEST_CASE("on the map, the nearest item is of the same cloud, also beyond the landmarks") {
  const std::size_t items = GENERATE(5 * kClouds, kMapLandmarks + 100);
  const Bags bags = clouds_of(items, 0.3);
  const std::vector<float> map = neighbour_map({&bags, 1}, items);
  REQUIRE(map.size() == 2 * items);
  for (std::size_t one = 0; one < items; ++one) {
    std::pair<float, std::size_t> nearest{2, one};
    for (std::size_t other = 0; other < items; ++other) {
      const float distance =
          std::hypot(map[2 * one] - map[2 * other], map[2 * one + 1] - map[2 * other + 1]);
      if (other != one) nearest = std::min(nearest, {distance, other});
    }
    CAPTURE(items, one, nearest.first);
    REQUIRE(nearest.first < 0.2);
    REQUIRE(nearest.second % kClouds == one % kClouds);
  }
}

TEST_CASE("few items and equal ones have places on the map") {
  const std::size_t items = GENERATE(1, 2, 3, 4 * kClouds);
  const Bags bags = clouds_of(items, 0);
  const std::vector<float> map = neighbour_map({&bags, 1}, items);
  CHECK(std::ranges::count_if(map, [](float one) { return one >= 0 && one <= 1; }) ==
        std::ssize(map));
}

}  // namespace frag::trainer
