// SPDX-License-Identifier: Apache-2.0
//
// Separates the objects of a map that touch, by a watershed from the summits of a relief (Meyer
// 1994). docs/reference/objects.md has the rules. Pure function.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "libfrag/image/objects/object_map.h"

namespace frag {

// A map of depths has the levels from 0 to this.
inline constexpr int kFullDepth = 100;

struct Separation {
  PerLabel<bool> classes{};  // that consist of objects
  // The relief. Null: the smoothed distance from the other classes, in pixels.
  const LabelImage* depths = nullptr;
  // A summit has at least the first height, and stands the second above the saddle to a higher one.
  double least_height = 0, prominence = 1;
  double least_area = 0;  // of an object, in pixels

  // The map is separated in squares of this edge, and each owns the objects whose summits it has.
  // It looks beyond its edges, further and further until these objects are whole.
  std::int64_t edge = 2048, first_margin = 128, last_margin = 1024;
  // Calls work(i) for each of `count` squares. It may do so on several threads.
  void (*for_each)(std::size_t count, const std::function<void(std::size_t)>& work) =
      [](std::size_t count, const std::function<void(std::size_t)>& work) {
        for (std::size_t i = 0; i < count; ++i) work(i);
      };
};

struct SeparatedObjects {
  ObjectMap objects;       // by rows, each with the class of most of its pixels
  std::vector<Box> cut{};  // the summits of those that even the last margin did not hold
};

SeparatedObjects separate_objects(const LabelImage& map, const Separation& how);

}  // namespace frag
