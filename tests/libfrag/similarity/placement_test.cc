// SPDX-License-Identifier: Apache-2.0
#include "libfrag/similarity/placement.h"

#include <catch2/catch.hpp>
#include <vector>

using namespace frag;

namespace {

// Blocks on a grid, moved as after a crop: by 3 samples, and by 1/16 of their distance.
std::vector<FoundBlock> moved_blocks() {
  std::vector<FoundBlock> blocks;
  for (int y = -48; y <= 48; y += 32) {
    for (int x = -48; x <= 48; x += 32) blocks.push_back({x, y, 3 + x / 16, y / 16});
  }
  return blocks;
}

}  // namespace

TEST_CASE("the placement of moved blocks is found among blocks that moved anywhere") {
  std::vector<FoundBlock> blocks = moved_blocks();
  for (std::size_t i = 0; i < blocks.size(); i += 3) blocks[i].moved_x = i % 2 == 0 ? 9 : -8;
  const Consensus found = find_consensus(blocks);
  CHECK(found.agreeing == 10);
  CHECK(found.placement.x.of(0) == Approx(48).margin(8));
  CHECK(found.placement.x.stretch == Approx(256).margin(40));
  CHECK(found.placement.y.of(0) == Approx(0).margin(8));
}

TEST_CASE("a placement is refined by what its blocks still move") {
  ViewPlacement placement;
  refine(placement, moved_blocks());
  CHECK(placement.x.shift == Approx(48).margin(1));
  CHECK(placement.x.stretch == Approx(256).margin(2));
  CHECK(placement.y.shift == Approx(0).margin(1));
}
