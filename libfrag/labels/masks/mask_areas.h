// SPDX-License-Identifier: Apache-2.0
//
// Counts the pixels that each value covers in masks.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>

#include "libfrag/dataset/recipe/mask_values.h"
#include "libfrag/image/equal_runs.h"

namespace frag {

// Calls take(value, first, end) for each run of equal values.
template <class Take>
void for_each_mask_run(std::span<const MaskColour> row, const Take& take) {
  for (std::size_t x = 0; x < row.size();) {
    const std::size_t first = x;
    x = end_of_equals(row.data(), x, std::ssize(row));
    take(row[first], first, x);
  }
}

struct MaskAreas {
  std::map<MaskColour, std::uint64_t> pixels;
  std::uint64_t all = 0;

  // Counts pixels of `value`. Keeps at most 65,536 values, so a photograph cannot fill the memory.
  void add(MaskColour value, std::uint64_t count);
  void add(std::span<const MaskColour> row);
  void add(const MaskAreas& more);

  double share(MaskColour value) const;
  // The value with the most pixels; 0 if there are none.
  MaskColour commonest() const;
  // Lists the values that are not in `named`, largest area first: "0 (91.2 %), #f70605 (8.0 %) and
  // 12 more (0.8 %)". Empty if there are none.
  std::string text(const MaskValues& named = {}) const;
};

}  // namespace frag
