// SPDX-License-Identifier: Apache-2.0
//
// Compiled once per instruction set.
#include "trainer/nn/kernels/simd/norm_loops.h"

#include "trainer/nn/kernels/simd/winograd_loops.h"

// Vectors are elements of arrays here, which is not possible for vectors without a fixed size.
#define HWY_DISABLED_TARGETS \
  (HWY_AVX3_DL | HWY_SSSE3 | HWY_SSE4 | HWY_SVE | HWY_SVE2 | HWY_SVE_256 | HWY_SVE2_128 | HWY_RVV)
#undef HWY_TARGET_INCLUDE
#define HWY_TARGET_INCLUDE "trainer/nn/kernels/simd/norm_loops.cc"
#include <hwy/foreach_target.h>  // includes this file again for each instruction set
#include <hwy/highway.h>

#include "trainer/nn/kernels/simd/functions-inl.h"

HWY_BEFORE_NAMESPACE();
namespace frag::vectors::HWY_NAMESPACE {
namespace {

using Halves = hn::Rebind<std::uint16_t, Tag>;
using HWY_NAMESPACE::load;
using HWY_NAMESPACE::store;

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
