// SPDX-License-Identifier: Apache-2.0
#include "libfrag/dataset/sampling/rank_share.h"

#include <algorithm>
#include <catch2/catch.hpp>
#include <cmath>
#include <numeric>
#include <set>

using namespace frag;

namespace {

// The classes of each rank's share. Checks that each has one of every `ranks` positions.
std::vector<std::vector<std::uint32_t>> shares_of(const std::vector<std::uint32_t>& classes,
                                                  std::uint64_t ranks) {
  std::vector<std::vector<std::uint32_t>> shares(ranks);
  std::vector<int> takers(classes.size());
  bool in_step = true;
  for (std::uint64_t rank = 0; rank < ranks; ++rank) {
    for (const std::uint64_t position : positions_of_rank(classes, rank, ranks)) {
      in_step = in_step && position / ranks == shares[rank].size();
      ++takers.at(position);
      shares[rank].push_back(classes[position]);
    }
  }
  CHECK(in_step);
  CHECK(takers == std::vector(classes.size(), 1));
  return shares;
}

}  // namespace

TEST_CASE("if classes take turns in a sample, they do in every rank's share") {
  const std::uint32_t count = GENERATE(range(1U, 13U));
  const std::uint64_t ranks = GENERATE(range(1U, 13U));
  std::vector<std::uint32_t> classes(3 * ranks * count + 5);
  for (std::uint32_t i = 0; i < classes.size(); ++i) classes[i] = count - 1 - i % count;
  for (const std::vector<std::uint32_t>& share : shares_of(classes, ranks)) {
    CHECK(std::set(share.begin(), share.begin() + count).size() == count);
    CHECK(std::equal(share.begin() + count, share.end(), share.begin()));
  }
}

TEST_CASE("every beginning of a rank's share follows the weights of the classes") {
  const auto weights = GENERATE(values<std::vector<std::uint64_t>>(
      {{3, 1}, {50, 51}, {5, 2, 1}, {1000, 1001, 999, 3}, {7, 5, 3, 2, 1}}));
  const std::uint64_t ranks = GENERATE(2, 3, 4, 8);
  LaneOrder order(weights);
  order.lay(4000);
  std::vector<std::uint32_t> classes(4000);
  for (std::size_t i = 0; i < classes.size(); ++i) classes[i] = order.at(i).lane;
  const auto sum = static_cast<double>(std::reduce(weights.begin(), weights.end()));
  double worst = 0;
  for (const std::vector<std::uint32_t>& share : shares_of(classes, ranks)) {
    std::vector<double> surplus(weights.size());
    for (const std::uint32_t taken : share) {
      ++surplus[taken];
      for (std::size_t c = 0; c < weights.size(); ++c) {
        surplus[c] -= static_cast<double>(weights[c]) / sum;
        worst = std::max(worst, std::abs(surplus[c]));
      }
    }
  }
  CHECK(worst < 3);
}

TEST_CASE("with more ranks than fragments, some ranks have none") {
  CHECK(positions_of_rank({}, 1, 2).empty());
  CHECK(shares_of({0, 1}, 5).back().empty());
}
