// SPDX-License-Identifier: Apache-2.0
//
// Selects evenly spread indices without a random seed. Pure function.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

namespace frag {

// Returns min(count, most) ascending indices below `count`, one from each of equal intervals. Their
// offsets in the intervals follow the golden ratio, so they do not fall into one column of a grid.
inline std::vector<std::uint64_t> scattered(std::uint64_t count, std::uint64_t most) {
  std::vector<std::uint64_t> some(std::min(count, most));
  for (std::uint64_t i = 0; i < some.size(); ++i) {
    const std::uint64_t from = i * count / some.size(), to = (i + 1) * count / some.size();
    some[i] = from + (to - from) * (i * 618 % 1000) / 1000;
  }
  return some;
}

}  // namespace frag
