// SPDX-License-Identifier: Apache-2.0
//
// Discs as objects, for tests.
#pragma once

#include <cmath>
#include <vector>

#include "libfrag/base/random.h"
#include "libfrag/image/objects/object_map.h"

namespace frag::test {

struct Disc {
  double x, y, radius;
};

// They are numbered from 1. A pixel in several belongs to the one in which it lies deepest.
inline ObjectMap discs_in(std::int64_t width, std::int64_t height, const std::vector<Disc>& discs) {
  std::vector<ObjectRun> runs;
  for (std::int64_t y = 0; y < height; ++y) {
    std::vector<std::uint32_t> row(static_cast<std::size_t>(width));
    std::vector<double> deepest(row.size());
    for (std::uint32_t i = 0; i < discs.size(); ++i) {
      const double down = static_cast<double>(y) - discs[i].y;
      for (std::size_t x = 0; std::abs(down) < discs[i].radius && x < row.size(); ++x) {
        const double depth =
            discs[i].radius - std::hypot(static_cast<double>(x) - discs[i].x, down);
        if (depth > deepest[x]) std::tie(deepest[x], row[x]) = std::pair(depth, i + 1);
      }
    }
    add_object_runs(row, 0, y, runs);
  }
  return {width, height, std::move(runs), ObjectMap::Numbers::of_keys};
}

// On a jittered lattice, so that many neighbours touch.
inline std::vector<Disc> crowded_discs(std::int64_t width, std::int64_t height) {
  SplitMix64 random(3);
  std::vector<Disc> all;
  for (std::int64_t y = 12; y < height - 8; y += 22) {
    for (std::int64_t x = 12; x < width - 8; x += 22) {
      all.push_back({static_cast<double>(x) + 2 * random.uniform(),
                     static_cast<double>(y) + 2 * random.uniform(), 9 + 2.5 * random.uniform()});
    }
  }
  return all;
}

// The class 1 within the objects, and 0 between them.
inline LabelImage classes_of(const ObjectMap& objects) {
  LabelImage map(objects.width(), objects.height());
  for (std::int64_t y = 0; y < map.height(); ++y) {
    std::vector<std::uint8_t> row;
    for (const std::uint32_t number : objects.numbers_in({0, y, map.width(), 1}))
      row.push_back(number > 0 ? 1 : 0);
    map.add_row(y, row.data());
  }
  return map;
}

}  // namespace frag::test
