// SPDX-License-Identifier: Apache-2.0
//
// How one view lies on another: shifted and stretched along each axis, as after a crop.
#pragma once

#include <span>

namespace frag {

// Where a block of one view was found in the other.
struct FoundBlock {
  int x = 0, y = 0;              // its centre, in samples from the centre of the view
  int moved_x = 0, moved_y = 0;  // samples from there to its place in the other view
};

// Along one axis, a point at `at` samples from the centre moves by `shift` + `stretch` * `at` /
// 256.
struct AxisMove {
  int shift = 0;                                               // in 1/16 sample
  int stretch = 0;                                             // in 1/4096
  int of(int at) const { return shift + stretch * at / 256; }  // in 1/16 sample
};

struct ViewPlacement {
  AxisMove x, y;
};

// The placement that most blocks agree with, to 1.25 samples, and their number. Stretches are at
// most 12 %, which a crop of 5 % per edge causes.
struct Consensus {
  ViewPlacement placement;
  int agreeing = 0;
};
Consensus find_consensus(std::span<const FoundBlock> blocks);

// Adds to `placement` what the blocks still move, by least squares.
void refine(ViewPlacement& placement, std::span<const FoundBlock> blocks);

}  // namespace frag
