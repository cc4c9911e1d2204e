// SPDX-License-Identifier: Apache-2.0
//
// Measures an image's intensities ("levels") in its objects and in a ring around each. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "libfrag/image/level_block.h"
#include "libfrag/image/objects/object_map.h"

namespace frag {

// In pixels. An object's ring has the pixels that are nearer to it than to any other, at a distance
// above kGapOfRing and up to kGapOfRing + the ring's width. The gap keeps the object's blur out.
inline constexpr int kGapOfRing = 1, kDefaultRing = 3;

// The intensities of one object in one channel.
struct ObjectLevels {
  double sum = 0;
  double ring = 0;       // the mean in the ring around the object; NaN if the ring is empty
  double saturated = 0;  // the fraction of the object's pixels that are saturated
};

struct LevelSource {
  std::function<LevelBlock(const Box&)> read;
  std::size_t channels = 0;
  std::size_t recorded = channels;     // only this many first channels can be saturated
  Box part = {0, 0, 1024, 1024};       // the size of the boxes to read
  const LabelImage* region = nullptr;  // 0 for the pixels that a ring may have; null: all
  int ring = kDefaultRing;             // the width of a ring, in pixels
  // Whether a ring ends only at objects of its own class, for maps that objects fill entirely.
  bool by_class = false;
};

// Measures each object in each channel, as [objects, channels]. A pixel is saturated if it has its
// channel's highest level in all objects, and that level is a common camera's limit or a plateau:
// far more pixels have it than the next lower one, in an image that has noise elsewhere.
std::vector<ObjectLevels> measure_levels(const ObjectMap& objects, const LevelSource& source);

}  // namespace frag
