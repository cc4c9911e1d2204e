// SPDX-License-Identifier: Apache-2.0
//
// Decides whether two images show the same view: the same detail in the same place.
//
// Blocks of one view are searched in the other. If enough of them agree on a placement, the view is
// laid on the other accordingly, and every block is compared there. Integers only, so that results
// are equal on every machine. Immutable after construction; thread-safe.
#pragma once

#include <array>
#include <bitset>
#include <cstdint>
#include <vector>

#include "libfrag/similarity/placement.h"
#include "libfrag/similarity/view.h"

namespace frag {

// Blocks of 2x2 cells, row by row.
inline constexpr int kViewBlocks = View::kCells / 2;
using BlockSet = std::bitset<kViewBlocks * kViewBlocks>;

// Shares are in thousandths.
struct ViewMatch {
  int blocks = 0;  // that have detail and were compared; 0: no placement was found
  int share = 0;   // of the blocks that agree
  int exact = 0;   // of these, in exactly the predicted place
  // Of the views' contrast that agrees. Differences that are as strong in every block count as
  // noise, so a noisy copy has nearly 1000, and another object on the same ground much less.
  int weight = 0;
  int fit = 0;      // mean correlation of the blocks
  int shifted = 0;  // the highest mean correlation in another place: high for repeating patterns
  bool cropped = false;
};

enum class ViewVerdict {
  different,
  little,  // too few blocks to tell
  look,    // the same object again, or a repeating pattern
  same,
};
ViewVerdict judge(const ViewMatch& match);

class ViewMatcher {
 public:
  explicit ViewMatcher(const View& view);

  // Searches `other`, which is already turned, without the blocks of this view in `ignored`. Takes
  // 0.06 ms if the views differ, else up to 1 ms.
  ViewMatch match(const View& other, const BlockSet& ignored = {}) const;

  // The blocks that look the same in `other` at the same place.
  BlockSet common_blocks(const View& other) const;

 private:
  struct Laid;
  struct Found {  // a block of the other view, and its place in this one
    int x = 0, y = 0;
    int place_x = 0, place_y = 0;
    std::int64_t norm = 0;
    int likeness = 0;  // in thousandths
  };

  std::int64_t norm_at(int x, int y) const {
    return norms_[static_cast<std::size_t>(y * kPlaces + x)];
  }
  Found find(const std::int16_t* block, int x, int y, int reach) const;
  std::vector<FoundBlock> find_strongest(const View& other) const;
  Laid lay(const View& other, const ViewPlacement& placement) const;
  std::vector<Found> compare(const Laid& laid, int reach) const;
  ViewMatch match_at(const View& other, ViewPlacement placement, const BlockSet& ignored) const;
  int common_weight(const View& other, const Laid& laid, const std::vector<Found>& blocks) const;
  int shifted_fit(const Laid& laid, const std::vector<Found>& blocks) const;

  static constexpr int kPlaces = View::kEdge - 2 * View::kCell + 1;  // of a block, per axis

  std::array<std::int16_t, View::kEdge * View::kEdge> detail_;
  std::vector<std::int32_t> norms_;  // of the block at each place
  std::array<std::uint32_t, View::kCells * View::kCells> contrast_;
};

}  // namespace frag
