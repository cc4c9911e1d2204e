// SPDX-License-Identifier: Apache-2.0
//
// Chooses the groups that are held out of fine-tuning, to test it. Pure function.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "trainer/auto/plan/rules.h"
#include "trainer/auto/prepare/items.h"
#include "trainer/model/heads/bags.h"

namespace frag::trainer {

struct HeldOutSplit {
  ItemRows rows;  // ascending
  // For each of `rows`, one of kLeastHeldBackGroups folds, of whole groups and stratified by class.
  std::vector<std::uint32_t> parts;
};

// Whether the caller accepts that these rows are held out.
using HeldBackTest = std::function<bool(const ItemRows&)>;

// Holds out the first folds, until they have a sixth of the items and kLeastHeldBackImages; of many
// items, about 2,000. Every class keeps half of its groups, and gives enough for an estimate if it
// can. If that is too little for a verdict, over a third of the items, or refused by `suits`, other
// groups are searched. The result is absent if that search, which ignores seed and folds, fails.
std::optional<HeldOutSplit> choose_held_out(const Items& items, std::uint64_t seed,
                                            const HeldBackTest& suits = {});

}  // namespace frag::trainer
