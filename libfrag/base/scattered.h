// SPDX-License-Identifier: Apache-2.0
//
// An even selection without a seed. Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

namespace frag {

// At most `most` ascending numbers below `count`, one from each of equal stretches. Their places in
// the stretches follow the golden ratio, so that they do not fall into one column of a grid.
inline std::vector<std::uint64_t> scattered(std::uint64_t count, std::uint64_t most) {
  std::vector<std::uint64_t> some(std::min(count, most));
  for (std::uint64_t i = 0; i < some.size(); ++i) {
    const std::uint64_t from = i * count / some.size(), to = (i + 1) * count / some.size();
    some[i] = from + (to - from) * (i * 618 % 1000) / 1000;
  }
  return some;
}

}  // namespace frag
