// SPDX-License-Identifier: Apache-2.0
//
// Max pooling over 2x2 or 3x3 of one image's maps, [rows, columns, channels]. Pure functions.
#pragma once

#include <cstdint>

namespace frag::vectors {

// The shape of the pooled result; the input has twice its rows and columns.
struct PoolShape {
  std::int64_t rows, columns, channels;
};

// 2x2 max pooling. `chosen` gets each maximum's index, 0 to 3: the first of equals, or a NaN's.
void pool(const PoolShape& shape, const float* x, float* y, std::uint8_t* chosen);
// 3x3 max pooling with stride 2 and padding 1, for inference.
void pool_overlapping(const PoolShape& shape, const float* x, float* y);
// The gradient of pool(): writes `of_y` to `of_x` at the `chosen` positions, and 0 elsewhere.
void unpool(const PoolShape& shape, const float* of_y, const std::uint8_t* chosen, float* of_x);

}  // namespace frag::vectors
