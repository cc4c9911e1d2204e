// SPDX-License-Identifier: Apache-2.0
//
// The largest of each 2x2 or 3x3 numbers of an image's maps, [rows, columns, channels]. Pure
// functions.
#pragma once

#include <cstdint>

namespace frag::vectors {

// Of the result; the input has twice its rows and columns.
struct PoolShape {
  std::int64_t rows, columns, channels;
};

// `chosen` gets the place of each result among its four: the first of equals, or that of a NaN.
void pool(const PoolShape& shape, const float* x, float* y, std::uint8_t* chosen);
// For inference: the largest of the 3x3 numbers around every second row and column, from the first.
void pool_overlapping(const PoolShape& shape, const float* x, float* y);
// The gradient of pool(): `of_y` at the chosen places, else 0.
void unpool(const PoolShape& shape, const float* of_y, const std::uint8_t* chosen, float* of_x);

}  // namespace frag::vectors
