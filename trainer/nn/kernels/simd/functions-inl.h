// SPDX-License-Identifier: Apache-2.0
//
// Vectors of floats, and functions of them. Private to the loops of this folder.

// Highway includes this file once per instruction set, so the guard toggles instead of staying set.
#if defined(FRAG_FUNCTIONS_INL_H) == defined(HWY_TARGET_TOGGLE)
#ifdef FRAG_FUNCTIONS_INL_H
#undef FRAG_FUNCTIONS_INL_H
#else
#define FRAG_FUNCTIONS_INL_H
#endif

#include <hwy/highway.h>

#include <cstdint>

#include "trainer/nn/kernels/simd/winograd_loops.h"

HWY_BEFORE_NAMESPACE();
namespace frag::vectors::HWY_NAMESPACE {

namespace hn = hwy::HWY_NAMESPACE;
using Tag = hn::CappedTag<float, kChannelStep>;
using Bits = hn::RebindToUnsigned<Tag>;
using Vector = hn::Vec<Tag>;
constexpr auto kLanes = static_cast<std::int64_t>(hn::MaxLanes(Tag()));

HWY_INLINE Vector all(float value) {
  return hn::Set(Tag(), value);
}

HWY_INLINE Vector load(const float* from) {
  return hn::LoadU(Tag(), from);
}
HWY_INLINE void store(Vector values, float* to) {
  hn::StoreU(values, Tag(), to);
}

// 2^x for x from -126 to 0, with a relative error below 3e-7: a polynomial for the fraction, and
// the whole part added to the exponent.
HWY_INLINE Vector power_of_two(Vector x) {
  const Vector rounder = all(0x1.8p23F);  // leaves the nearest whole number in the lowest bits
  const Vector whole = hn::Add(x, rounder);
  const Vector fraction = hn::Sub(x, hn::Sub(whole, rounder));
  Vector sum = hn::MulAdd(all(1.327647e-3F), fraction, all(9.675541e-3F));
  sum = hn::MulAdd(sum, fraction, all(5.550713e-2F));
  sum = hn::MulAdd(sum, fraction, all(2.402212e-1F));
  sum = hn::MulAdd(sum, fraction, all(6.931470e-1F));
  sum = hn::MulAdd(sum, fraction, all(1));
  return hn::BitCast(
      Tag(), hn::Add(hn::BitCast(Bits(), sum), hn::ShiftLeft<23>(hn::BitCast(Bits(), whole))));
}

// The standard normal density and CDF (`below`) at z (Abramowitz and Stegun, 26.2.17; within 1e-6).
struct Gaussian {
  Vector density, below;
};
HWY_INLINE Gaussian gaussian(Vector z) {
  const Vector far = hn::Min(hn::Abs(z), all(10));  // further out, numbers would be denormal
  const Vector density =
      power_of_two(hn::MulAdd(hn::Mul(far, far), all(-0.7213475204F), all(-1.3257480647F)));
  const Vector t = hn::Div(all(1), hn::MulAdd(far, all(0.2316419F), all(1)));
  Vector sum = hn::MulAdd(all(1.330274429F), t, all(-1.821255978F));
  sum = hn::MulAdd(sum, t, all(1.781477937F));
  sum = hn::MulAdd(sum, t, all(-0.356563782F));
  sum = hn::MulAdd(sum, t, all(0.319381530F));
  const Vector tail = hn::Mul(hn::Mul(sum, t), density);
  return {density, hn::IfThenElse(hn::Lt(z, all(0)), tail, hn::Sub(all(1), tail))};
}

}  // namespace frag::vectors::HWY_NAMESPACE
HWY_AFTER_NAMESPACE();

#endif
