// SPDX-License-Identifier: Apache-2.0
//
// Compiled once per instruction set.
#include "trainer/nn/kernels/simd/pooling.h"

#include <array>

#include "trainer/nn/kernels/simd/winograd_loops.h"

// Vectors are elements of arrays here, which is not possible for vectors without a fixed size.
#define HWY_DISABLED_TARGETS \
  (HWY_AVX3_DL | HWY_SSSE3 | HWY_SSE4 | HWY_SVE | HWY_SVE2 | HWY_SVE_256 | HWY_SVE2_128 | HWY_RVV)
#undef HWY_TARGET_INCLUDE
#define HWY_TARGET_INCLUDE "trainer/nn/kernels/simd/pooling.cc"
#include <hwy/foreach_target.h>  // includes this file again for each instruction set
#include <hwy/highway.h>

HWY_BEFORE_NAMESPACE();
namespace frag::vectors::HWY_NAMESPACE {
namespace {

namespace hn = hwy::HWY_NAMESPACE;
using Floats = hn::CappedTag<float, kChannelStep>;
using Integers = hn::RebindToSigned<Floats>;
using Bytes = hn::Rebind<std::uint8_t, Floats>;
constexpr auto kLanes = static_cast<std::int64_t>(hn::MaxLanes(Floats()));

// The four inputs of a pixel of the result.
std::array<std::int64_t, 4> inputs_of(const PoolShape& shape, std::int64_t pixel) {
  const std::int64_t row = 2 * shape.columns * shape.channels;
  const std::int64_t first =
      pixel / shape.columns * 2 * row + pixel % shape.columns * 2 * shape.channels;
  return {first, first + shape.channels, first + row, first + row + shape.channels};
}

void pool_on_target(const PoolShape& shape, const float* x, float* y, std::uint8_t* chosen) {
  const std::int64_t channels = shape.channels, pixels = shape.rows * shape.columns;
  for (std::int64_t pixel = 0; pixel < pixels; ++pixel, y += channels, chosen += channels) {
    const std::array<std::int64_t, 4> inputs = inputs_of(shape, pixel);
    for (std::int64_t c = 0; c < channels; c += kLanes) {
      auto largest = hn::LoadU(Floats(), x + inputs[0] + c);
      auto place = hn::Zero(Integers());
      for (int i = 1; i < 4; ++i) {
        const auto other = hn::LoadU(Floats(), x + inputs[i] + c);
        const auto wins = hn::Or(hn::Gt(other, largest), hn::IsNaN(other));
        largest = hn::IfThenElse(wins, other, largest);
        place = hn::IfThenElse(hn::RebindMask(Integers(), wins), hn::Set(Integers(), i), place);
      }
      hn::StoreU(largest, Floats(), y + c);
      hn::StoreU(hn::DemoteTo(Bytes(), place), Bytes(), chosen + c);
    }
  }
}

// The padding repeats the first row and the first column.
void pool_overlapping_on_target(const PoolShape& shape, const float* x, float* y) {
  const std::int64_t channels = shape.channels, row = 2 * shape.columns * channels;
  for (std::int64_t top = 0; top < shape.rows; ++top) {
    for (std::int64_t left = 0; left < shape.columns; ++left, y += channels) {
      const float* centre = x + 2 * (top * row + left * channels);
      const std::array<std::int64_t, 3> rows{top > 0 ? -row : 0, 0, row},
          columns{left > 0 ? -channels : 0, 0, channels};
      for (std::int64_t c = 0; c < channels; c += kLanes) {
        auto largest = hn::LoadU(Floats(), centre + c);
        for (std::size_t i = 0; i < 9; ++i)
          largest =
              hn::Max(largest, hn::LoadU(Floats(), centre + rows[i / 3] + columns[i % 3] + c));
        hn::StoreU(largest, Floats(), y + c);
      }
    }
  }
}

void unpool_on_target(const PoolShape& shape, const float* of_y, const std::uint8_t* chosen,
                      float* of_x) {
  const std::int64_t channels = shape.channels, pixels = shape.rows * shape.columns;
  for (std::int64_t pixel = 0; pixel < pixels; ++pixel, of_y += channels, chosen += channels) {
    const std::array<std::int64_t, 4> inputs = inputs_of(shape, pixel);
    for (std::int64_t c = 0; c < channels; c += kLanes) {
      const auto gradient = hn::LoadU(Floats(), of_y + c);
      const auto place = hn::PromoteTo(Integers(), hn::LoadU(Bytes(), chosen + c));
      for (int i = 0; i < 4; ++i) {
        const auto here = hn::RebindMask(Floats(), hn::Eq(place, hn::Set(Integers(), i)));
        hn::StoreU(hn::IfThenElseZero(here, gradient), Floats(), of_x + inputs[i] + c);
      }
    }
  }
}

}  // namespace
}  // namespace frag::vectors::HWY_NAMESPACE
HWY_AFTER_NAMESPACE();

#if HWY_ONCE
namespace frag::vectors {

HWY_EXPORT(pool_on_target);
HWY_EXPORT(pool_overlapping_on_target);
HWY_EXPORT(unpool_on_target);

void pool(const PoolShape& shape, const float* x, float* y, std::uint8_t* chosen) {
  HWY_DYNAMIC_DISPATCH(pool_on_target)(shape, x, y, chosen);
}

void pool_overlapping(const PoolShape& shape, const float* x, float* y) {
  HWY_DYNAMIC_DISPATCH(pool_overlapping_on_target)(shape, x, y);
}

void unpool(const PoolShape& shape, const float* of_y, const std::uint8_t* chosen, float* of_x) {
  HWY_DYNAMIC_DISPATCH(unpool_on_target)(shape, of_y, chosen, of_x);
}

}  // namespace frag::vectors
#endif
