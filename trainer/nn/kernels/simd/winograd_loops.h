// SPDX-License-Identifier: Apache-2.0
//
// The inner loops of winograd.h, in vector code. Pure functions; thread-safe.
#pragma once

#include <array>
#include <cstdint>
#include <span>

namespace frag::vectors {

// Numbers of channels and of columns are multiples of this.
inline constexpr std::int64_t kChannelStep = 16;
inline constexpr int kSmallestTile = 2, kLargestTile = 7;

// Which Winograd transform X -> T X T' to apply, with T from toom_cook.h; transposed for gradients.
enum class Transform { input, filter, output, input_gradient, filter_gradient, output_gradient };

// Transforms one tile of `edge`^2 outputs. `from` and `to` point to the channels of each element of
// their square, row by row. Only input_gradient adds to `to`, because its tiles overlap.
void transform(Transform which, int edge, const float* const* from, float* const* to,
               std::int64_t channels);

// A matrix product c = a b, or c += a b if `adds`. The *_row and *_column strides count floats.
struct Product {
  std::int64_t rows = 0, columns = 0, depth = 0;
  const float* a = nullptr;
  std::int64_t a_row = 0, a_column = 1;
  const float* b = nullptr;
  std::int64_t b_row = 0;
  float* c = nullptr;
  std::int64_t c_row = 0;
  bool adds = false;
};
// Memory that multiply() prefetches into the cache while it computes, for the next product.
using Upcoming = std::array<std::span<const float>, 3>;
void multiply(const Product& product, const Upcoming& next);

}  // namespace frag::vectors
