// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/training/held_back.h"

#include <algorithm>
#include <map>
#include <tuple>

#include "libfrag/base/random.h"

namespace frag::trainer {

std::optional<HeldBack> hold_back(const Items& items, std::uint64_t seed) {
  constexpr std::size_t kMostGroups = 1000;
  std::map<std::uint32_t, ItemRows> rows_of_groups;
  for (std::uint32_t row = 0; row < items.folds.size(); ++row) {
    if (items.folds[row] == 0) rows_of_groups[items.all[row].group].push_back(row);
  }
  if (rows_of_groups.size() < 2 * kLeastHeldBackGroups) return std::nullopt;

  std::vector<std::tuple<std::uint32_t, std::uint64_t, const ItemRows*>> by_class;
  by_class.reserve(rows_of_groups.size());
  for (const auto& [group, rows] : rows_of_groups)
    by_class.emplace_back(items.all[rows.front()].label, mix64(mix64(seed) + group), &rows);
  std::ranges::sort(by_class);
  HeldBack held;
  const std::size_t taken = std::min(by_class.size(), 2 * kMostGroups);
  for (std::size_t i = 0; i < taken; ++i) {
    const ItemRows& rows = *std::get<2>(by_class[i * by_class.size() / taken]);
    std::ranges::copy(rows, std::back_inserter(i % 2 == 0 ? held.verdict : held.choice));
  }
  std::ranges::sort(held.choice);
  std::ranges::sort(held.verdict);
  return held;
}

}  // namespace frag::trainer
