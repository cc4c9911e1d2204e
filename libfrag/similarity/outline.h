// SPDX-License-Identifier: Apache-2.0
//
// A sketch of an image, to find candidates among many images quickly; view_matcher.h decides.
//
// Integers only, so that results are equal on every machine. Pure functions; thread-safe.
#pragma once

#include <array>
#include <cstdint>
#include <span>

#include "libfrag/similarity/view.h"

namespace frag {

struct Outline {
  static constexpr int kEdge = 16;  // samples

  // The whole image, normalised like View::detail.
  std::array<std::int8_t, kEdge * kEdge> detail{};
  std::int64_t norm = 0;  // the root of the sum of squares of `detail`
  // The signs of the coefficients (u, v) of the cosine transform, for u and v in [1, 8]. Copies
  // differ in few bits.
  std::uint64_t hash = 0;
};

// The outline of an image with these area_means().
Outline outline_of(std::span<const std::int32_t> means);
Outline turn(const Outline& outline, int symmetry);

// The correlation in thousandths, in [-1000, 1000]. Takes about 20 ns.
int likeness(const Outline& first, const Outline& second);

}  // namespace frag
