// SPDX-License-Identifier: Apache-2.0
//
// The intensities ("levels") of a box of an image, for measuring: of any sample type, in any number
// of channels, and neither scaled nor inverted. Plain data.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

namespace frag {

struct LevelBlock {
  LevelBlock(std::int64_t columns, std::int64_t rows, std::size_t its_channels, int its_bits)
      : width(columns),
        height(rows),
        channels(its_channels),
        bits(its_bits),
        values(static_cast<std::size_t>(columns * rows) * its_channels) {}

  auto at(this auto& self, std::int64_t x, std::int64_t y) {
    return std::span(self.values)
        .subspan(static_cast<std::size_t>(y * self.width + x) * self.channels, self.channels);
  }

  std::int64_t width, height;
  std::size_t channels;
  int bits;                    // 8, 16 for all deeper integers, or 32 for floating-point numbers
  std::vector<double> values;  // row by row, with the channels of a pixel side by side
};

// Concatenates the channels of `parts`, which must be one or more blocks of equal size.
LevelBlock join_levels(std::vector<LevelBlock> parts);

}  // namespace frag
