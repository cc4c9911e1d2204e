// SPDX-License-Identifier: Apache-2.0
//
// The largest of each 2x2 numbers of an image's maps, [rows, columns, channels]. Pure functions.
#pragma once

#include <cstdint>

namespace frag::vectors {

// Of the result; the input has twice its rows and columns.
struct PoolShape {
  std::int64_t rows, columns, channels;
};

// `chosen` gets the place of each result among its four: the first of equals, or that of a NaN.
void pool(const PoolShape& shape, const float* x, float* y, std::uint8_t* chosen);
// The gradient: `of_y` at the chosen places, else 0.
void unpool(const PoolShape& shape, const float* of_y, const std::uint8_t* chosen, float* of_x);

}  // namespace frag::vectors
