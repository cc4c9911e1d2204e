// SPDX-License-Identifier: Apache-2.0
//
// A rectangle of whole pixels. Pure functions.
#pragma once

#include <algorithm>
#include <compare>
#include <cstdint>
#include <vector>

namespace frag {

// Covers the pixels [x, x + width) x [y, y + height).
struct Box {
  std::int64_t x = 0;
  std::int64_t y = 0;
  std::int64_t width = 0;
  std::int64_t height = 0;

  // By x, then y, width and height.
  auto operator<=>(const Box&) const = default;
};

// With `margin` more pixels on each side.
inline Box widened(const Box& box, std::int64_t margin) {
  return {box.x - margin, box.y - margin, box.width + 2 * margin, box.height + 2 * margin};
}

// What both have; they overlap.
inline Box common_part(const Box& one, const Box& other) {
  const std::int64_t x = std::max(one.x, other.x), y = std::max(one.y, other.y);
  return {x, y, std::min(one.x + one.width, other.x + other.width) - x,
          std::min(one.y + one.height, other.y + other.height) - y};
}

// The smallest that has both.
inline Box box_around(const Box& one, const Box& other) {
  const std::int64_t x = std::min(one.x, other.x), y = std::min(one.y, other.y);
  return {x, y, std::max(one.x + one.width, other.x + other.width) - x,
          std::max(one.y + one.height, other.y + other.height) - y};
}

// They cover an image row by row, and the last ones end with it.
inline std::vector<Box> squares_of(std::int64_t width, std::int64_t height, std::int64_t edge) {
  std::vector<Box> squares;
  for (std::int64_t y = 0; y < height; y += edge) {
    for (std::int64_t x = 0; x < width; x += edge)
      squares.push_back({x, y, std::min(edge, width - x), std::min(edge, height - y)});
  }
  return squares;
}

}  // namespace frag
