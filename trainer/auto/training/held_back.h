// SPDX-License-Identifier: Apache-2.0
//
// The groups that a network does not train on. Pure function.
#pragma once

#include <cstdint>
#include <optional>

#include "trainer/auto/items.h"
#include "trainer/model/heads/bags.h"

namespace frag::trainer {

// With fewer, neither the choice nor the verdict would be sure enough.
inline constexpr std::size_t kLeastHeldBackGroups = 100;

// Both lie in the first fold, so the heads that answer for one have seen neither.
struct HeldBack {
  ItemRows choice;   // decide whether the network stays, and how much it counts
  ItemRows verdict;  // measure the result
};

// Each part has about the classes' shares, and at most a thousand groups. Absent if one would have
// fewer than kLeastHeldBackGroups.
std::optional<HeldBack> hold_back(const Items& items, std::uint64_t seed);

}  // namespace frag::trainer
