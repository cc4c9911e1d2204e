// SPDX-License-Identifier: Apache-2.0
//
// Finds the most similar outlines (image thumbnails), turned or mirrored. Immutable; thread-safe.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "libfrag/similarity/outline.h"

namespace frag {

struct AlikeOutline {
  std::uint32_t position = 0;       // index in the OutlineIndex
  int likeness = 0;                 // correlation in thousandths
  std::array<int, 2> symmetries{};  // the two that best map the query onto it, the best first

  bool operator==(const AlikeOutline&) const = default;
};

class OutlineIndex {
 public:
  static constexpr std::size_t kMost = 32;
  static constexpr int kLeastLikeness = 200;

  // Indexes `outlines`. A symmetry is compared only if the hashes differ in at most `bits` bits.
  OutlineIndex(std::vector<Outline> outlines, int bits);

  // Up to kMost other outlines with at least kLeastLikeness to the one at `position`: the most
  // similar first, then by position. Takes about 50 ns for each outline that is compared.
  std::vector<AlikeOutline> most_alike(std::uint32_t position) const;

 private:
  std::vector<Outline> outlines_;
  std::vector<std::uint64_t> hashes_;  // of `outlines_`, contiguous for a fast scan
  int bits_;
};

}  // namespace frag
