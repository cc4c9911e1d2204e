// SPDX-License-Identifier: Apache-2.0
//
// The groups that the encoder is not tuned on. Pure function.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <vector>

#include "trainer/auto/plan/rules.h"
#include "trainer/auto/prepare/items.h"
#include "trainer/model/heads/bags.h"

namespace frag::trainer {

struct HeldBack {
  ItemRows rows;  // ascending
  // Per row, one of kLeastHeldBackGroups parts, of whole groups and with about the classes' shares.
  std::vector<std::uint32_t> parts;
};

// Whether the caller can work with these rows held back.
using HeldBackTest = std::function<bool(const ItemRows&)>;

// The first folds, until they have a sixth of the items and the least images; of many, about 2,000
// items. Every class keeps half of its groups, and gives enough for an estimate if it can. If
// that is too little for a verdict, more than a third of the items, or does not suit, other
// groups are searched. That search knows neither seed nor folds, and alone decides whether there is
// a result.
std::optional<HeldBack> hold_back(const Items& items, std::uint64_t seed,
                                  const HeldBackTest& suits = {});

}  // namespace frag::trainer
