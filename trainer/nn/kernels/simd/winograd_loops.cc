// SPDX-License-Identifier: Apache-2.0
//
// Compiled once per instruction set.
#include "trainer/nn/kernels/simd/winograd_loops.h"

#include <algorithm>
#include <cstddef>

#include "trainer/nn/kernels/simd/toom_cook.h"

// With the checks of sanitizers, unrolled loops would take many minutes to compile.
#ifdef FRAG_SANITIZED
#define FRAG_UNROLLED
#else
#define FRAG_UNROLLED _Pragma("GCC unroll 32")
#endif

// Vectors are elements of arrays here, which is not possible for vectors without a fixed size.
#define HWY_DISABLED_TARGETS \
  (HWY_AVX3_DL | HWY_SSSE3 | HWY_SSE4 | HWY_SVE | HWY_SVE2 | HWY_SVE_256 | HWY_SVE2_128 | HWY_RVV)
#undef HWY_TARGET_INCLUDE
#define HWY_TARGET_INCLUDE "trainer/nn/kernels/simd/winograd_loops.cc"
#include <hwy/foreach_target.h>  // includes this file again for each instruction set
#include <hwy/highway.h>

HWY_BEFORE_NAMESPACE();
namespace frag::vectors::HWY_NAMESPACE {
namespace {

namespace hn = hwy::HWY_NAMESPACE;
using Tag = hn::CappedTag<float, kChannelStep>;
using Vector = hn::Vec<Tag>;
constexpr auto kLanes = static_cast<std::int64_t>(hn::MaxLanes(Tag()));
constexpr std::int64_t kLine = 16;  // floats in a line of the cache

template <Transform Which, std::size_t Edge>
constexpr auto matrix_of() {
  if constexpr (Which == Transform::input) return matrix_b<Edge>();
  if constexpr (Which == Transform::filter) return matrix_g<Edge>();
  if constexpr (Which == Transform::output) return matrix_a<Edge>();
  if constexpr (Which == Transform::input_gradient) return transposed(matrix_b<Edge>());
  if constexpr (Which == Transform::filter_gradient) return transposed(matrix_g<Edge>());
  if constexpr (Which == Transform::output_gradient) return transposed(matrix_a<Edge>());
}

// Once unrolled, the factors are constants, and those that are 0 cost nothing.
template <std::size_t Size>
HWY_INLINE Vector weighted_sum(const std::array<double, Size>& factors,
                               const Vector (&terms)[Size]) {
  Vector sum = hn::Zero(Tag());
  bool begun = false;
  FRAG_UNROLLED
  for (std::size_t i = 0; i < Size; ++i) {
    if (factors[i] == 0) continue;
    const Vector factor = hn::Set(Tag(), static_cast<float>(factors[i]));
    sum = begun ? hn::MulAdd(factor, terms[i], sum) : hn::Mul(factor, terms[i]);
    begun = true;
  }
  return sum;
}

template <Transform Which, std::size_t Edge>
void transform_tile(const float* const* from, float* const* to, std::int64_t channels) {
  static constexpr auto kMatrix = matrix_of<Which, Edge>();
  constexpr std::size_t kOut = kMatrix.size(), kIn = kMatrix[0].size();
  // The processor does not foresee this many streams.
  constexpr std::int64_t kAhead = 2 * kLine;
  for (std::int64_t channel = 0; channel < channels; channel += kLanes) {
    Vector half[kOut][kIn];
#pragma GCC unroll 1
    for (std::size_t column = 0; column < kIn; ++column) {
      Vector terms[kIn];
      FRAG_UNROLLED
      for (std::size_t row = 0; row < kIn; ++row) {
        const float* place = from[row * kIn + column] + channel;
        terms[row] = hn::LoadU(Tag(), place);
        __builtin_prefetch(place + kAhead);
      }
      FRAG_UNROLLED
      for (std::size_t row = 0; row < kOut; ++row)
        half[row][column] = weighted_sum(kMatrix[row], terms);
    }
#pragma GCC unroll 1
    for (std::size_t row = 0; row < kOut; ++row) {
      FRAG_UNROLLED
      for (std::size_t column = 0; column < kOut; ++column) {
        float* place = to[row * kOut + column] + channel;
        Vector sum = weighted_sum(kMatrix[column], half[row]);
        if constexpr (Which == Transform::input_gradient)
          sum = hn::Add(sum, hn::LoadU(Tag(), place));
        hn::StoreU(sum, Tag(), place);
        __builtin_prefetch(place + kAhead);
      }
    }
  }
}

using TransformTile = void (*)(const float* const*, float* const*, std::int64_t);

template <std::size_t Edge>
constexpr std::array<TransformTile, 6> kTransformsOf{
    transform_tile<Transform::input, Edge>,
    transform_tile<Transform::filter, Edge>,
    transform_tile<Transform::output, Edge>,
    transform_tile<Transform::input_gradient, Edge>,
    transform_tile<Transform::filter_gradient, Edge>,
    transform_tile<Transform::output_gradient, Edge>};

void transform_on_target(Transform which, int edge, const float* const* from, float* const* to,
                         std::int64_t channels) {
  static constexpr std::array kAll{kTransformsOf<2>, kTransformsOf<3>, kTransformsOf<4>,
                                   kTransformsOf<5>, kTransformsOf<6>, kTransformsOf<7>};
  static_assert(kAll.size() == kLargestTile - kSmallestTile + 1);
  kAll[edge - kSmallestTile][static_cast<std::size_t>(which)](from, to, channels);
}

// The sums of a block stay in registers, of which AVX2 has 16 and the others 32.
constexpr std::int64_t kBlockRows = 6;
constexpr std::int64_t kBlockVectors = HWY_TARGET == HWY_AVX2 ? 2 : 4;

// This many rows of b stay in the first cache while all blocks use them.
constexpr std::int64_t kBlockDepth = 128;

// Is prefetched in the steps of a block.
struct Ahead {
  const float* first;
  std::int64_t step;
};

// Spreads prefetches evenly over a product, because in bursts they would wait for each other.
class Prefetches {
 public:
  Prefetches(const Product& product, const Upcoming& next) : next_(next), idle_(product.b) {
    std::int64_t floats = 0;
    for (const std::span<const float> numbers : next) floats += std::ssize(numbers);
    const std::int64_t blocks = (product.rows + kBlockRows - 1) / kBlockRows *
                                std::max<std::int64_t>(1, product.columns / kLanes / kBlockVectors);
    step_ = std::min(kLine, floats / (blocks * product.depth) + 1);
  }

  Ahead take(std::int64_t steps) {
    for (std::span<const float>& numbers : next_) {
      if (numbers.empty()) continue;
      const float* first = numbers.data();
      numbers = numbers.subspan(std::min<std::size_t>(numbers.size(), steps * step_));
      return {first, step_};
    }
    return {idle_, 0};
  }

 private:
  Upcoming next_;
  const float* idle_;
  std::int64_t step_;
};

// The first rows and columns of a product.
template <int Rows, int Vectors>
void multiply_block(const Product& of, Ahead ahead) {
  const std::int64_t a_row = of.a_row, a_column = of.a_column, b_row = of.b_row;
  Vector sums[Rows][Vectors];
  FRAG_UNROLLED
  for (int i = 0; i < Rows * Vectors; ++i) sums[i / Vectors][i % Vectors] = hn::Zero(Tag());
  const float *a = of.a, *b = of.b;
  for (std::int64_t left = of.depth; left > 0; --left, a += a_column, b += b_row) {
    __builtin_prefetch(ahead.first, 0, 2);
    ahead.first += ahead.step;
    Vector across[Vectors];
    FRAG_UNROLLED
    for (int v = 0; v < Vectors; ++v) across[v] = hn::LoadU(Tag(), b + v * kLanes);
    FRAG_UNROLLED
    for (int r = 0; r < Rows; ++r) {
      const Vector factor = hn::Set(Tag(), a[r * a_row]);
      FRAG_UNROLLED
      for (int v = 0; v < Vectors; ++v) sums[r][v] = hn::MulAdd(factor, across[v], sums[r][v]);
    }
  }
  const std::int64_t c_row = of.c_row;
  const bool adds = of.adds;
  float* c = of.c;
  FRAG_UNROLLED
  for (int r = 0; r < Rows; ++r, c += c_row) {
    FRAG_UNROLLED
    for (int v = 0; v < Vectors; ++v) {
      float* place = c + v * kLanes;
      hn::StoreU(adds ? hn::Add(sums[r][v], hn::LoadU(Tag(), place)) : sums[r][v], Tag(), place);
    }
  }
}

// The first columns of a product, in blocks of nearly equal height: one with few rows would wait
// for its own sums.
template <int Vectors>
void multiply_columns(Product part, Prefetches& prefetches) {
  static constexpr std::array kBlocks{multiply_block<1, Vectors>, multiply_block<2, Vectors>,
                                      multiply_block<3, Vectors>, multiply_block<4, Vectors>,
                                      multiply_block<5, Vectors>, multiply_block<6, Vectors>};
  static_assert(kBlocks.size() == kBlockRows);
  const std::int64_t count = (part.rows + kBlockRows - 1) / kBlockRows;
  const std::int64_t height = part.rows / count, higher = part.rows % count;
  for (std::int64_t block = 0; block < count; ++block) {
    const std::int64_t rows = block < higher ? height + 1 : height;
    kBlocks[rows - 1](part, prefetches.take(part.depth));
    part.a += rows * part.a_row;
    part.c += rows * part.c_row;
  }
}

void multiply_on_target(const Product& product, const Upcoming& next) {
  Prefetches prefetches(product, next);
  for (std::int64_t column = 0; column < product.columns;) {
    const std::int64_t left = (product.columns - column) / kLanes;
    const std::int64_t vectors = left >= kBlockVectors ? kBlockVectors : left >= 2 ? 2 : 1;
    const auto multiply_part = vectors == 1   ? multiply_columns<1>
                               : vectors == 2 ? multiply_columns<2>
                                              : multiply_columns<kBlockVectors>;
    for (std::int64_t done = 0; done < product.depth; done += kBlockDepth) {
      Product part = product;
      part.depth = std::min(kBlockDepth, product.depth - done);
      part.a += done * product.a_column;
      part.b += done * product.b_row + column;
      part.c += column;
      part.adds = product.adds || done > 0;
      multiply_part(part, prefetches);
    }
    column += vectors * kLanes;
  }
}

}  // namespace
}  // namespace frag::vectors::HWY_NAMESPACE
HWY_AFTER_NAMESPACE();

#if HWY_ONCE
namespace frag::vectors {

HWY_EXPORT(transform_on_target);
HWY_EXPORT(multiply_on_target);

void transform(Transform which, int edge, const float* const* from, float* const* to,
               std::int64_t channels) {
  HWY_DYNAMIC_DISPATCH(transform_on_target)(which, edge, from, to, channels);
}

void multiply(const Product& product, const Upcoming& next) {
  HWY_DYNAMIC_DISPATCH(multiply_on_target)(product, next);
}

}  // namespace frag::vectors
#endif
