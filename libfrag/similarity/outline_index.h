// SPDX-License-Identifier: Apache-2.0
//
// Finds the outlines of a set that are most like one of them, in any symmetry.
//
// Immutable after construction; thread-safe.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "libfrag/similarity/outline.h"

namespace frag {

struct AlikeOutline {
  std::uint32_t position = 0;
  int likeness = 0;
  std::array<int, 2> symmetries{};  // that turn the given outline into this one; the best first

  bool operator==(const AlikeOutline&) const = default;
};

class OutlineIndex {
 public:
  static constexpr std::size_t kMost = 32;
  static constexpr int kLeastLikeness = 200;

  // Only symmetries whose hashes differ in at most `bits` bits are compared.
  OutlineIndex(std::vector<Outline> outlines, int bits);

  // Up to kMost others with at least kLeastLikeness: the most similar first, then by position.
  // Takes about 50 ns for each outline that is compared.
  std::vector<AlikeOutline> most_alike(std::uint32_t position) const;

 private:
  std::vector<Outline> outlines_;
  std::vector<std::uint64_t> hashes_;  // of the same, close together
  int bits_;
};

}  // namespace frag
