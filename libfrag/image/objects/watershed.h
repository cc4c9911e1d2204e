// SPDX-License-Identifier: Apache-2.0
//
// Separates touching objects in a class map, by a watershed from the peaks ("summits") of a height
// map (Meyer 1994). docs/reference/objects.md has the rules. Pure function.
#pragma once

#include <cstdint>
#include <functional>
#include <vector>

#include "libfrag/image/objects/object_map.h"

namespace frag {

// A map of depths runs from 0 at an object's border to this value at its innermost pixel.
inline constexpr int kFullDepth = 100;

struct Separation {
  PerLabel<bool> classes{};  // flags the classes that are separated into objects
  // The height map, 0 to kFullDepth. Null: the smoothed distance from other classes, in pixels.
  const LabelImage* depths = nullptr;
  // A peak seeds an object if it has `least_height` and stands `prominence` above the saddle to any
  // higher peak. Both are fractions of kFullDepth with `depths`, else pixels.
  double least_height = 0, prominence = 1;
  double least_area = 0;  // of an object, in pixels

  // In pixels. The map is processed in squares of `edge`; each owns the objects whose peaks it has.
  // Its margin doubles from `first_margin` up to `last_margin` until these objects are whole.
  std::int64_t edge = 2048, first_margin = 128, last_margin = 1024;
  // Calls work(i) for each of `count` squares. It may do so on several threads.
  void (*for_each)(std::size_t count, const std::function<void(std::size_t)>& work) =
      [](std::size_t count, const std::function<void(std::size_t)>& work) {
        for (std::size_t i = 0; i < count; ++i) work(i);
      };
};

struct SeparatedObjects {
  ObjectMap objects;       // numbered by rows, each with the class of most of its pixels
  std::vector<Box> cut{};  // the peaks of the objects that even the last margin cut off
};

SeparatedObjects separate_objects(const LabelImage& map, const Separation& how);

}  // namespace frag
