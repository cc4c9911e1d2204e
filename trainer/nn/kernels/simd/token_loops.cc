// SPDX-License-Identifier: Apache-2.0
//
// Compiled once per instruction set.
#include "trainer/nn/kernels/simd/token_loops.h"

#include <algorithm>
#include <cmath>
#include <type_traits>

// Vectors are elements of arrays here, which is not possible for vectors without a fixed size.
#define HWY_DISABLED_TARGETS \
  (HWY_AVX3_DL | HWY_SSSE3 | HWY_SSE4 | HWY_SVE | HWY_SVE2 | HWY_SVE_256 | HWY_SVE2_128 | HWY_RVV)
#undef HWY_TARGET_INCLUDE
#define HWY_TARGET_INCLUDE "trainer/nn/kernels/simd/token_loops.cc"
#include <hwy/foreach_target.h>  // includes this file again for each instruction set
#include <hwy/highway.h>

#include "trainer/nn/kernels/simd/functions-inl.h"

HWY_BEFORE_NAMESPACE();
namespace frag::vectors::HWY_NAMESPACE {
namespace {

static_assert(kTokenStep % kLanes == 0);

HWY_INLINE Vector sum_of_lanes(Vector values) {
  return hn::SumOfLanes(Tag(), values);
}

void normalise_on_target(const float* row, std::int64_t width, const float* weight,
                         const float* bias, float epsilon, float* to) {
  const Vector count = all(static_cast<float>(width));
  Vector sum = all(0), squares = all(0);
  for (std::int64_t i = 0; i < width; i += kLanes) sum = hn::Add(sum, load(row + i));
  const Vector mean = hn::Div(sum_of_lanes(sum), count);
  const auto centred = [&](std::int64_t i) HWY_ATTR { return hn::Sub(load(row + i), mean); };
  for (std::int64_t i = 0; i < width; i += kLanes)
    squares = hn::MulAdd(centred(i), centred(i), squares);
  const Vector variance = hn::Div(sum_of_lanes(squares), count);
  const Vector factor = all(1 / std::sqrt(hn::GetLane(variance) + epsilon));
  for (std::int64_t i = 0; i < width; i += kLanes)
    store(hn::MulAdd(hn::Mul(centred(i), factor), load(weight + i), load(bias + i)), to + i);
}

void softmax_on_target(float* row, std::int64_t width) {
  constexpr float kLog2OfE = 1.442695041F;
  constexpr float kLeastExponent = -64;  // smaller shares would give denormal products
  Vector largest = load(row), sum = all(0);
  for (std::int64_t i = 0; i < width; i += kLanes) largest = hn::Max(largest, load(row + i));
  largest = hn::MaxOfLanes(Tag(), largest);
  for (std::int64_t i = 0; i < width; i += kLanes) {
    const Vector exponent = hn::Mul(hn::Sub(load(row + i), largest), all(kLog2OfE));
    const Vector power = power_of_two(hn::Max(all(kLeastExponent), exponent));
    sum = hn::Add(sum, power);
    store(power, row + i);
  }
  const Vector factor = hn::Div(all(1), sum_of_lanes(sum));
  for (std::int64_t i = 0; i < width; i += kLanes) store(hn::Mul(load(row + i), factor), row + i);
}

void gelu_on_target(float* row, std::int64_t width) {
  for (std::int64_t i = 0; i < width; i += kLanes) {
    const Vector z = load(row + i);
    store(hn::Mul(z, gaussian(z).below), row + i);
  }
}

// Lanes at this distance and its doubles become their sum and their difference.
template <std::uint32_t Distance = 1>
HWY_INLINE Vector spread_in_lanes(Vector values) {
  if constexpr (Distance >= kLanes) {
    return values;
  } else {
    const auto lanes = hn::Iota(Bits(), 0), bit = hn::Set(Bits(), Distance);
    const Vector others =
        hn::TableLookupLanes(values, hn::IndicesFromVec(Tag(), hn::Xor(lanes, bit)));
    const Vector signs =
        hn::IfThenElse(hn::RebindMask(Tag(), hn::TestBit(lanes, bit)), all(-1), all(1));
    return spread_in_lanes<2 * Distance>(hn::MulAdd(values, signs, others));
  }
}

// The fast Walsh-Hadamard transform. Its bits do not depend on the number of lanes.
template <std::int64_t Size>
#ifndef FRAG_SANITIZED  // inlined with their checks, it takes many minutes to compile
HWY_INLINE
#endif
    void
    spread_part(const float* HWY_RESTRICT part, float* HWY_RESTRICT to) {
  if constexpr (Size == kLanes) {
    store(spread_in_lanes(load(part)), to);
  } else {
    constexpr std::int64_t kHalf = Size / 2;
    spread_part<kHalf>(part, to);
    spread_part<kHalf>(part + kHalf, to + kHalf);
    for (std::int64_t i = 0; i < kHalf; i += kLanes) {
      const Vector first = load(to + i), second = load(to + kHalf + i);
      store(hn::Add(first, second), to + i);
      store(hn::Sub(first, second), to + kHalf + i);
    }
  }
}

// Transforms the largest equal parts that fit, and returns their size. Larger ones gain nothing.
template <std::int64_t Size = 128>
std::int64_t spread(const float* row, std::int64_t width, float* to) {
  if constexpr (Size > kTokenStep) {
    if (width % Size != 0) return spread<Size / 2>(row, width, to);
  }
  for (std::int64_t i = 0; i < width; i += Size) spread_part<Size>(row + i, to + i);
  return Size;
}

// Numbers 2k and 2k + 1 change places.
HWY_INLINE Vector neighbours(const float* row, std::int64_t i) {
#if HWY_TARGET == HWY_SCALAR
  return load(row + (i ^ 1));
#else
  return hn::Reverse2(Tag(), load(row + i));
#endif
}

template <class Byte>
float round_to(const float* row, std::int64_t width, float* room, Byte* to) {
  constexpr bool kWeights = std::is_signed_v<Byte>;
  constexpr float kLeastRange = 1e-30F;
  const std::int64_t size = spread(row, width, room);
  Vector largest = all(kLeastRange);
  for (std::int64_t i = 0; i < width; i += kLanes) {
    const Vector values = load(room + i);
    largest = hn::Max(largest, hn::Abs(values));
    if constexpr (kWeights)
      largest = hn::Max(largest, hn::Abs(hn::Add(values, neighbours(room, i))));
  }
  const float step = hn::GetLane(hn::MaxOfLanes(Tag(), largest)) / 127;
  const Vector factor = all(1 / step);
  const auto zero = hn::Set(hn::RebindToSigned<Tag>(), kWeights ? 0 : kZeroByte);
  const hn::Rebind<Byte, Tag> bytes;
  for (std::int64_t i = 0; i < width; i += kLanes) {
    const auto whole = hn::NearestInt(hn::Mul(load(room + i), factor));
    hn::StoreU(hn::DemoteTo(bytes, hn::Add(whole, zero)), bytes, to + i);
  }
  return kWeights ? step / static_cast<float>(size) : step;
}

float round_token_on_target(const float* row, std::int64_t width, float* room, std::uint8_t* to) {
  return round_to(row, width, room, to);
}

float round_weights_on_target(const float* row, std::int64_t width, float* room, std::int8_t* to) {
  return round_to(row, width, room, to);
}

void scale_on_target(float* sums, std::int64_t width, float step, const float* steps,
                     const float* bias, const float* added) {
  for (std::int64_t i = 0; i < width; i += kLanes) {
    const Vector scaled =
        hn::MulAdd(hn::Mul(load(sums + i), all(step)), load(steps + i), load(bias + i));
    store(added == nullptr ? scaled : hn::Add(scaled, load(added + i)), sums + i);
  }
}

}  // namespace
}  // namespace frag::vectors::HWY_NAMESPACE
HWY_AFTER_NAMESPACE();

#if HWY_ONCE
namespace frag::vectors {

HWY_EXPORT(normalise_on_target);
HWY_EXPORT(softmax_on_target);
HWY_EXPORT(gelu_on_target);
HWY_EXPORT(round_token_on_target);
HWY_EXPORT(round_weights_on_target);
HWY_EXPORT(scale_on_target);

void normalise_row(const float* row, std::int64_t width, const float* weight, const float* bias,
                   float epsilon, float* to) {
  HWY_DYNAMIC_DISPATCH(normalise_on_target)(row, width, weight, bias, epsilon, to);
}

void softmax_row(float* row, std::int64_t width) {
  HWY_DYNAMIC_DISPATCH(softmax_on_target)(row, width);
}

void gelu_row(float* row, std::int64_t width) {
  HWY_DYNAMIC_DISPATCH(gelu_on_target)(row, width);
}

float quantise_token(const float* row, std::int64_t width, float* room, std::uint8_t* to) {
  return HWY_DYNAMIC_DISPATCH(round_token_on_target)(row, width, room, to);
}

float quantise_weights(const float* row, std::int64_t width, float* room, std::int8_t* to) {
  return HWY_DYNAMIC_DISPATCH(round_weights_on_target)(row, width, room, to);
}

void scale_sums(float* sums, std::int64_t width, float step, const float* steps, const float* bias,
                const float* added) {
  HWY_DYNAMIC_DISPATCH(scale_on_target)(sums, width, step, steps, bias, added);
}

}  // namespace frag::vectors
#endif
