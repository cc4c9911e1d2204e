// SPDX-License-Identifier: Apache-2.0
#include "trainer/nn/kernels/simd/filter_order.h"

#include <cstring>

namespace frag::vectors {
namespace {

constexpr std::size_t kLanes = 4;
// Rows begin at any address, and clang ignores a lower alignment in an alias. So they are copied.
using Four = float __attribute__((vector_size(kLanes * sizeof(float))));

// Writes the transpose of 4 x 4 numbers; rows are `from_step` and `to_step` apart.
void transpose_four(const float* from, std::size_t from_step, float* to, std::size_t to_step) {
  const auto row = [&](std::size_t i) {
    Four four{};
    std::memcpy(&four, from + i * from_step, sizeof four);
    return four;
  };
  const auto put = [&](std::size_t i, Four four) {
    std::memcpy(to + i * to_step, &four, sizeof four);
  };
  const Four a = row(0), b = row(1), c = row(2), d = row(3);
  const Four ab0 = __builtin_shufflevector(a, b, 0, 4, 1, 5),
             ab2 = __builtin_shufflevector(a, b, 2, 6, 3, 7);
  const Four cd0 = __builtin_shufflevector(c, d, 0, 4, 1, 5),
             cd2 = __builtin_shufflevector(c, d, 2, 6, 3, 7);
  put(0, __builtin_shufflevector(ab0, cd0, 0, 1, 4, 5));
  put(1, __builtin_shufflevector(ab0, cd0, 2, 3, 6, 7));
  put(2, __builtin_shufflevector(ab2, cd2, 0, 1, 4, 5));
  put(3, __builtin_shufflevector(ab2, cd2, 2, 3, 6, 7));
}

void transpose(const float* from, std::size_t rows, std::size_t columns, float* to) {
  const std::size_t whole_rows = rows / kLanes * kLanes, whole_columns = columns / kLanes * kLanes;
  for (std::size_t r = 0; r < whole_rows; r += kLanes) {
    for (std::size_t c = 0; c < whole_columns; c += kLanes)
      transpose_four(from + r * columns + c, columns, to + c * rows + r, rows);
  }
  for (std::size_t c = whole_columns; c < columns; ++c) {
    for (std::size_t r = 0; r < whole_rows; ++r) to[c * rows + r] = from[r * columns + c];
  }
  for (std::size_t r = whole_rows; r < rows; ++r) {
    for (std::size_t c = 0; c < columns; ++c) to[c * rows + r] = from[r * columns + c];
  }
}

}  // namespace

std::vector<float> with_taps_last(std::span<const float> filters, std::size_t channels,
                                  std::size_t taps) {
  std::vector<float> all, one(channels * taps);
  all.reserve(filters.size());
  for (std::size_t first = 0; first < filters.size(); first += one.size()) {
    transpose(&filters[first], taps, channels, one.data());
    all.insert(all.end(), one.begin(), one.end());
  }
  return all;
}

void copy_with_channels_last(std::span<const float> filters, std::size_t channels, std::size_t taps,
                             float* to) {
  for (std::size_t first = 0; first < filters.size(); first += channels * taps)
    transpose(&filters[first], channels, taps, to + first);
}

}  // namespace frag::vectors
