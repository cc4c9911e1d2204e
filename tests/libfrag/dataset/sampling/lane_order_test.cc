// SPDX-License-Identifier: Apache-2.0
#include "libfrag/dataset/sampling/lane_order.h"

#include <catch2/catch.hpp>
#include <numeric>

#include "libfrag/base/random.h"

using namespace frag;

namespace {

std::vector<std::uint64_t> random_lane_weights(SplitMix64& random) {
  std::vector<std::uint64_t> weights(1 + random.below(9));
  const std::uint64_t most = 1 + random.below(200);
  for (auto& weight : weights) weight = 1 + random.below(most);
  return weights;
}

}  // namespace

TEST_CASE("each lane has its share of every prefix, rounded up or down") {
  SplitMix64 random(1);
  for (int trial = 0; trial < 200; ++trial) {
    const std::vector<std::uint64_t> weights = random_lane_weights(random);
    const std::uint64_t sum = std::accumulate(weights.begin(), weights.end(), std::uint64_t{0});
    const std::uint64_t length = 1 + random.below(3 * sum);
    LaneOrder order(weights);
    order.lay(length);
    std::vector<std::uint64_t> had(weights.size(), 0);
    for (std::uint64_t position = 0; position < length; ++position) {
      const LanePlace place = order.at(position);
      REQUIRE(place.number == had[place.lane]++);
      for (std::size_t lane = 0; lane < weights.size(); ++lane) {
        const std::uint64_t share = (position + 1) * weights[lane];
        REQUIRE(had[lane] >= share / sum);
        REQUIRE(had[lane] <= (share + sum - 1) / sum);
      }
    }
    CHECK(order.counts() == had);
  }
}

TEST_CASE("lanes with equal weights alternate in order") {
  LaneOrder order({7, 7, 7});
  order.lay(100);
  for (std::uint64_t position = 0; position < 100; ++position) {
    CHECK(order.at(position).lane == position % 3);
    CHECK(order.at(position).number == position / 3);
  }
}

TEST_CASE("limit() and needed() of a lane agree") {
  SplitMix64 random(2);
  for (int trial = 0; trial < 200; ++trial) {
    const std::vector<std::uint64_t> weights = random_lane_weights(random);
    LaneOrder order(weights);
    const std::size_t lane = random.below(weights.size());
    const std::uint64_t size = random.below(100'000), limit = order.limit(lane, size);
    CHECK(order.needed(lane, limit) <= size);
    CHECK(order.needed(lane, limit + 1) > size);
    order.lay(limit);
    CHECK(order.counts()[lane] <= size);
  }
}

TEST_CASE("a long sample needs only the memory of one period") {
  LaneOrder order({99'999, 1});
  order.lay(UINT64_MAX);
  CHECK(order.at(UINT64_MAX - 1).number >= (UINT64_MAX - 1) / 100'000);
}
