// SPDX-License-Identifier: Apache-2.0
#include "libfrag/similarity/placement.h"

#include <cstdint>
#include <cstdlib>

namespace frag {
namespace {

constexpr int kTolerance = 20;     // 1/16 sample
constexpr int kMostStretch = 480;  // 1/4096

// The movement along one axis that takes two blocks to their places.
AxisMove through(int at, int moved, int other_at, int other_moved) {
  AxisMove move;
  move.stretch = (other_moved - moved) * 4096 / (other_at - at);
  move.shift = moved * 16 - move.stretch * at / 256;
  return move;
}

class PlacementSearch {
 public:
  explicit PlacementSearch(std::span<const FoundBlock> blocks) : blocks_(blocks) {}

  void consider(const ViewPlacement& placement) {
    int agreeing = 0, error = 0;
    for (const FoundBlock& block : blocks_) {
      const int error_x = std::abs(16 * block.moved_x - placement.x.of(block.x));
      const int error_y = std::abs(16 * block.moved_y - placement.y.of(block.y));
      if (error_x > kTolerance || error_y > kTolerance) continue;
      ++agreeing;
      error += error_x + error_y;
    }
    if (agreeing < best_.agreeing || (agreeing == best_.agreeing && error >= error_)) return;
    best_ = {placement, agreeing};
    error_ = error;
  }
  const Consensus& best() const { return best_; }

 private:
  std::span<const FoundBlock> blocks_;
  Consensus best_;
  int error_ = 0;
};

template <class At, class Moved>
void refine_axis(AxisMove& move, std::span<const FoundBlock> blocks, const At& at_of,
                 const Moved& moved_of) {
  const auto count = static_cast<std::int64_t>(blocks.size());
  std::int64_t at = 0, moved = 0, squares = 0, products = 0;
  for (const FoundBlock& block : blocks) {
    at += at_of(block);
    moved += moved_of(block);
    squares += at_of(block) * at_of(block);
    products += at_of(block) * moved_of(block);
  }
  const std::int64_t spread = count * squares - at * at;
  if (spread <= 0) return;
  const std::int64_t stretch = (count * products - at * moved) * 4096 / spread;
  move.stretch += static_cast<int>(stretch);
  move.shift += static_cast<int>((16 * moved - stretch * at / 256) / count);
}

}  // namespace

// Every two blocks that are far enough apart suggest a placement, and every single one a shift.
Consensus find_consensus(std::span<const FoundBlock> blocks) {
  constexpr int kApart = 32;  // samples
  PlacementSearch search(blocks);
  for (std::size_t i = 0; i < blocks.size(); ++i) {
    const FoundBlock& one = blocks[i];
    search.consider({{16 * one.moved_x, 0}, {16 * one.moved_y, 0}});
    for (const FoundBlock& other : blocks.subspan(i + 1)) {
      if (std::abs(one.x - other.x) < kApart || std::abs(one.y - other.y) < kApart) continue;
      const ViewPlacement placement = {through(one.x, one.moved_x, other.x, other.moved_x),
                                       through(one.y, one.moved_y, other.y, other.moved_y)};
      if (std::abs(placement.x.stretch) <= kMostStretch &&
          std::abs(placement.y.stretch) <= kMostStretch)
        search.consider(placement);
    }
  }
  return search.best();
}

void refine(ViewPlacement& placement, std::span<const FoundBlock> blocks) {
  if (blocks.size() < 4) return;
  refine_axis(
      placement.x, blocks, [](const FoundBlock& block) { return block.x; },
      [](const FoundBlock& block) { return block.moved_x; });
  refine_axis(
      placement.y, blocks, [](const FoundBlock& block) { return block.y; },
      [](const FoundBlock& block) { return block.moved_y; });
}

}  // namespace frag
