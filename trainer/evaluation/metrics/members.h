// SPDX-License-Identifier: Apache-2.0
//
// Groups indices by a number: the fragments of a group, or of a source.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <vector>

namespace frag::trainer {

// Maps each number, ascending, to the indices in `numbers` that hold it, in order.
using Members = std::map<std::uint32_t, std::vector<std::uint32_t>>;

inline Members members_of(std::span<const std::uint32_t> numbers) {
  Members members;
  for (std::uint32_t i = 0; i < numbers.size(); ++i) members[numbers[i]].push_back(i);
  return members;
}

}  // namespace frag::trainer
