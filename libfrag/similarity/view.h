// SPDX-License-Identifier: Apache-2.0
//
// What the audit keeps of an image to compare it with others.
//
// Integers only, so that results are equal on every machine. Pure functions; thread-safe.
#pragma once

#include <array>
#include <cstdint>
#include <span>

#include "libfrag/similarity/area_means.h"

namespace frag {

// A symmetry is a number in [0, 8). Bit 2 transposes, then bit 0 mirrors left-right, then bit 1
// mirrors top-bottom. Rotations are counter-clockwise on a screen.
inline constexpr int kSymmetries = 8;

// "as it is", "turned by 90 degrees", "mirrored", "mirrored and turned by 90 degrees", ...
const char* name_of_symmetry(int symmetry);

// The index in a square image of the sample that is at (x, y) after applying `symmetry`.
constexpr int turned_index(int symmetry, int x, int y, int edge) {
  const int from_x = (symmetry & 1) != 0 ? edge - 1 - x : x;
  const int from_y = (symmetry & 2) != 0 ? edge - 1 - y : y;
  return (symmetry & 4) != 0 ? from_x * edge + from_y : from_y * edge + from_x;
}

struct View {
  static constexpr int kEdge = kMeans;  // samples
  static constexpr int kCell = 8;       // samples per edge of a cell
  static constexpr int kCells = kEdge / kCell;

  // The whole image in grey, averaged over equal areas, always square whatever its shape. Each
  // sample is the difference from its surroundings, divided by their deviation: 32 is one
  // deviation. This removes illumination, contrast and brightness.
  std::array<std::int8_t, kEdge * kEdge> detail{};
  // The contrast of each cell: the sum of the squared differences before the division.
  std::array<std::uint32_t, kCells * kCells> contrast{};
  // True if the image has too little detail to compare.
  bool even = true;
};

// The view of an image with these area_means(). Takes about 0.3 ms.
View view_of(std::span<const std::int32_t> means);
View turn(const View& view, int symmetry);

// The least root mean square of detail that can be compared: a quarter of the usual deviation.
inline constexpr int kLeastDetail = 8;

}  // namespace frag
