// SPDX-License-Identifier: Apache-2.0
//
// Compiled once per instruction set.
#include "trainer/network/vectors/norm_loops.h"

#include "trainer/network/vectors/winograd_loops.h"

// Vectors are elements of arrays here, which is not possible for vectors without a fixed size.
#define HWY_DISABLED_TARGETS \
  (HWY_AVX3_DL | HWY_SSSE3 | HWY_SSE4 | HWY_SVE | HWY_SVE2 | HWY_SVE_256 | HWY_SVE2_128 | HWY_RVV)
#undef HWY_TARGET_INCLUDE
#define HWY_TARGET_INCLUDE "trainer/network/vectors/norm_loops.cc"
#include <hwy/foreach_target.h>  // includes this file again for each instruction set
#include <hwy/highway.h>

HWY_BEFORE_NAMESPACE();
namespace frag::vectors::HWY_NAMESPACE {
namespace {

namespace hn = hwy::HWY_NAMESPACE;
using Tag = hn::CappedTag<float, kChannelStep>;
using Bits = hn::RebindToUnsigned<Tag>;
using Halves = hn::Rebind<std::uint16_t, Tag>;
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

// A bfloat16 is the upper half of a float.
HWY_INLINE Vector load(const std::uint16_t* from) {
  return hn::BitCast(Tag(), hn::ShiftLeft<16>(hn::PromoteTo(Bits(), hn::LoadU(Halves(), from))));
}
HWY_INLINE void store(Vector values, std::uint16_t* to) {
  const auto bits = hn::BitCast(Bits(), values);
  const auto odd = hn::And(hn::ShiftRight<16>(bits), hn::Set(Bits(), 1));
  const auto nearest = hn::ShiftRight<16>(hn::Add(hn::Add(bits, hn::Set(Bits(), 0x7fff)), odd));
  hn::StoreU(hn::DemoteTo(Halves(), hn::BitCast(hn::RebindToSigned<Tag>(), nearest)), Halves(), to);
}

// 2^x within 3e-7 of it, for x from -126 to 0: a polynomial for the fraction, and the whole part
// added to the exponent.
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

// The standard normal distribution at z (Abramowitz and Stegun, 26.2.17; within 1e-6).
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

// NaN stays NaN, so that the loss shows it.
HWY_INLINE Vector activated(AfterNorm after, Vector z) {
  if (after == AfterNorm::gelu) return hn::Mul(z, gaussian(z).below);
  return after == AfterNorm::relu ? hn::IfThenZeroElse(hn::Lt(z, all(0)), z) : z;
}

HWY_INLINE Vector through(AfterNorm after, Vector z, Vector gradient) {
  if (after == AfterNorm::relu) return hn::IfThenElseZero(hn::Gt(z, all(0)), gradient);
  if (after == AfterNorm::nothing) return gradient;
  const Gaussian at_z = gaussian(z);
  return hn::Mul(gradient, hn::MulAdd(z, at_z.density, at_z.below));
}

template <NormPass Pass, class Number>
void pass_with(const Norm& norm, const NormRows rows) {
  const auto* x = static_cast<const Number*>(norm.x);
  const auto* in = static_cast<const Number*>(rows.in);
  auto* out = static_cast<Number*>(rows.out);
  const std::int64_t channels = norm.channels;
  const AfterNorm after = norm.after;
  for (std::int64_t row = rows.begin; row < rows.end; ++row) {
    for (std::int64_t c = 0, i = row * channels; c < channels; c += kLanes, i += kLanes) {
      const Vector d = hn::Sub(load(x + i), load(rows.centre + c));
      Vector term = d;
      if constexpr (Pass == NormPass::correction) {
        const Vector shift = hn::MulAdd(d, load(rows.slope + c), load(rows.bias + c));
        store(hn::MulAdd(load(out + i), load(rows.scale + c), shift), out + i);
      } else if constexpr (Pass != NormPass::moments) {
        const Vector z = hn::MulAdd(d, load(rows.scale + c), load(rows.bias + c));
        term = Pass == NormPass::result ? activated(after, z) : through(after, z, load(in + i));
        store(term, out + i);
      }
      if constexpr (Pass == NormPass::moments || Pass == NormPass::gradient) {
        store(hn::Add(load(rows.first_sums + c), term), rows.first_sums + c);
        store(hn::MulAdd(term, d, load(rows.second_sums + c)), rows.second_sums + c);
      }
    }
  }
}

template <class Number>
void pass_of(NormPass pass, const Norm& norm, const NormRows& rows) {
  switch (pass) {
    case NormPass::moments:
      return pass_with<NormPass::moments, Number>(norm, rows);
    case NormPass::result:
      return pass_with<NormPass::result, Number>(norm, rows);
    case NormPass::gradient:
      return pass_with<NormPass::gradient, Number>(norm, rows);
    case NormPass::correction:
      return pass_with<NormPass::correction, Number>(norm, rows);
  }
}

void pass_on_target(NormPass pass, const Norm& norm, const NormRows& rows) {
  norm.bfloat16 ? pass_of<std::uint16_t>(pass, norm, rows) : pass_of<float>(pass, norm, rows);
}

}  // namespace
}  // namespace frag::vectors::HWY_NAMESPACE
HWY_AFTER_NAMESPACE();

#if HWY_ONCE
namespace frag::vectors {

HWY_EXPORT(pass_on_target);

void pass_over(NormPass pass, const Norm& norm, const NormRows& rows) {
  HWY_DYNAMIC_DISPATCH(pass_on_target)(pass, norm, rows);
}

}  // namespace frag::vectors
#endif
