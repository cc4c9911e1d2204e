// SPDX-License-Identifier: Apache-2.0
#include "trainer/nn/kernels/simd/enlarging.h"

#include <algorithm>
#include <vector>

namespace frag::vectors {
namespace {

// A large place lies a quarter of the way from the nearest small one to the next.
constexpr float kOfNearest = 0.75F, kOfNext = 0.25F;

void blend_nearest(const float* nearest, const float* next, std::int64_t count, float* to) {
  for (std::int64_t i = 0; i < count; ++i) to[i] = kOfNearest * nearest[i] + kOfNext * next[i];
}

std::int64_t next_nearest(std::int64_t large, std::int64_t small_count) {
  return std::clamp<std::int64_t>(large / 2 + (large % 2 == 0 ? -1 : 1), 0, small_count - 1);
}

// Collects from the four large places to which a small one has added; they are `step` apart.
void collect_large(const float* large, std::int64_t step, std::int64_t small,
                   std::int64_t small_count, std::int64_t count, float* to) {
  const float *first = large + 2 * small * step, *second = first + step;
  const float* before = small > 0 ? first - step : first;
  const float* after = small + 1 < small_count ? second + step : second;
  for (std::int64_t i = 0; i < count; ++i)
    to[i] = kOfNearest * (first[i] + second[i]) + kOfNext * (before[i] + after[i]);
}

}  // namespace

void enlarge(const EnlargingShape& shape, const float* x, const float* beside, float* y,
             const Threads& threads) {
  const std::int64_t channels = shape.channels, small_row = shape.columns * channels;
  threads.share(shape.images * 2 * shape.rows, [&](std::int64_t begin, std::int64_t end) {
    std::vector<float> between(static_cast<std::size_t>(small_row));
    for (std::int64_t row = begin; row < end; ++row) {
      const std::int64_t own = row % (2 * shape.rows);
      const float* image = x + (row - own) / 2 * small_row;
      blend_nearest(image + own / 2 * small_row, image + next_nearest(own, shape.rows) * small_row,
                    small_row, between.data());
      for (std::int64_t column = 0; column < 2 * shape.columns; ++column) {
        const std::int64_t place = row * 2 * shape.columns + column;
        float* to = y + place * (channels + shape.beside);
        blend_nearest(between.data() + column / 2 * channels,
                      between.data() + next_nearest(column, shape.columns) * channels, channels,
                      to);
        std::copy_n(beside + place * shape.beside, shape.beside, to + channels);
      }
    }
  });
}

void enlarging_gradient(const EnlargingShape& shape, const float* of_y, float* of_x,
                        const Threads& threads) {
  const std::int64_t both = shape.channels + shape.beside, large_row = 2 * shape.columns * both;
  threads.share(shape.images * shape.rows, [&](std::int64_t begin, std::int64_t end) {
    std::vector<float> between(static_cast<std::size_t>(2 * shape.columns * shape.channels));
    for (std::int64_t row = begin; row < end; ++row) {
      const std::int64_t own = row % shape.rows;
      const float* image = of_y + (row - own) * 2 * large_row;
      for (std::int64_t column = 0; column < 2 * shape.columns; ++column) {
        collect_large(image + column * both, large_row, own, shape.rows, shape.channels,
                      between.data() + column * shape.channels);
      }
      for (std::int64_t column = 0; column < shape.columns; ++column) {
        collect_large(between.data(), shape.channels, column, shape.columns, shape.channels,
                      of_x + (row * shape.columns + column) * shape.channels);
      }
    }
  });
}

}  // namespace frag::vectors
