// SPDX-License-Identifier: Apache-2.0
//
// How much of masks each of their values covers. A value.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>

#include "libfrag/dataset/recipe/label_rule.h"

namespace frag {

struct MaskAreas {
  std::map<MaskColour, std::uint64_t> pixels;
  std::uint64_t fractions = 0, negative = 0;  // pixels that no class can name
  std::uint64_t all = 0;

  // `number` is one of a StoredMask.
  void add_number(std::int64_t number, std::uint64_t count);
  // It tells 65,536 values apart, so that a photograph cannot fill the memory.
  void add(MaskColour value, std::uint64_t count);
  void add(const MaskAreas& more);

  double share(MaskColour value) const;
  // The values that are not `named`, largest first: "0 (91.2 %), #f70605 (8.0 %) and 12 more
  // (0.8 %)". Empty if there are none.
  std::string text(std::span<const MaskColour> named = {}) const;
};

}  // namespace frag
