// SPDX-License-Identifier: Apache-2.0
#include "libfrag/similarity/outline_index.h"

#include <catch2/catch.hpp>

#include <algorithm>
#include <bit>
#include <functional>
#include <numeric>

#include "libfrag/base/random.h"

using namespace frag;

namespace {

// Turned variants of one outline, from equal to unrelated, and a blank one.
std::vector<Outline> related_outlines() {
  SplitMix64 random(7);
  const auto draw = [&] { return static_cast<std::int8_t>(random.below(201) - 100); };
  Outline original;
  std::ranges::generate(original.detail, draw);
  std::vector<Outline> outlines(1);
  for (int i = 0; i < 120; ++i) {
    Outline one = original;
    const std::uint64_t changed = random.below(6);
    for (std::int8_t& sample : one.detail) {
      if (random.below(5) < changed) sample = draw();
    }
    one.norm = integer_root(
        std::inner_product(one.detail.begin(), one.detail.end(), one.detail.begin(), 0));
    outlines.push_back(turn(one, static_cast<int>(random.below(kSymmetries))));
  }
  return outlines;
}

std::vector<AlikeOutline> by_all_pairs(const std::vector<Outline>& outlines, std::uint32_t own,
                                       int bits) {
  std::vector<AlikeOutline> all;
  for (std::uint32_t other = 0; other < outlines.size(); ++other) {
    std::vector<std::pair<int, int>> ranked;  // minus likeness, and symmetry
    for (int symmetry = 0; symmetry < kSymmetries; ++symmetry) {
      const Outline one = turn(outlines[own], symmetry);
      if (std::popcount(one.hash ^ outlines[other].hash) <= bits)
        ranked.emplace_back(-likeness(one, outlines[other]), symmetry);
    }
    std::ranges::sort(ranked);
    ranked.resize(2);
    if (other != own && -ranked[0].first >= OutlineIndex::kLeastLikeness)
      all.push_back({other, -ranked[0].first, {ranked[0].second, ranked[1].second}});
  }
  std::ranges::stable_sort(all, std::greater(), &AlikeOutline::likeness);
  all.resize(std::min(all.size(), OutlineIndex::kMost));
  return all;
}

}  // namespace

TEST_CASE("the index finds the outlines that comparing all pairs finds") {
  const std::vector<Outline> outlines = related_outlines();
  for (const int bits : {64, 20}) {
    const OutlineIndex index(outlines, bits);
    std::size_t most = 0;
    for (std::uint32_t i = 0; i < outlines.size(); i += 5) {
      const std::vector<AlikeOutline> found = index.most_alike(i);
      CHECK(found == by_all_pairs(outlines, i, bits));
      most = std::max(most, found.size());
    }
    CHECK(most == OutlineIndex::kMost);
  }
}
