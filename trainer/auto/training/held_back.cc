// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/training/held_back.h"

#include <algorithm>
#include <map>
#include <tuple>

#include "libfrag/base/random.h"

namespace frag::trainer {

std::optional<HeldBack> hold_back(const Items& items, std::uint64_t seed) {
  constexpr std::size_t kEnoughImages = 2000;
  const std::size_t all = items.folds.size();
  std::map<std::uint32_t, ItemRows> rows_of_groups;
  std::size_t images = 0;
  for (std::uint32_t fold = 0; images < std::max(kLeastHeldBackImages, all / 6) ||
                               rows_of_groups.size() < kLeastHeldBackGroups;
       ++fold) {
    const std::size_t before = images;
    for (std::uint32_t row = 0; row < all; ++row) {
      if (items.folds[row] != fold) continue;
      rows_of_groups[items.all[row].group].push_back(row);
      ++images;
    }
    if (images == before || 3 * images > all) return std::nullopt;
  }

  std::vector<std::tuple<std::uint32_t, std::uint64_t, const ItemRows*>> by_class;
  by_class.reserve(rows_of_groups.size());
  for (const auto& [group, rows] : rows_of_groups)
    by_class.emplace_back(items.all[rows.front()].label, mix64(mix64(seed) + group), &rows);
  std::ranges::sort(by_class);
  // Few large groups are all needed, however many images they have.
  constexpr std::size_t kEnoughGroups = 100;
  const std::size_t taken =
      std::min(by_class.size(), std::max(kEnoughGroups, by_class.size() * kEnoughImages / images));
  std::map<std::uint32_t, std::uint32_t> parts;  // by row
  for (std::size_t i = 0; i < taken; ++i) {
    for (const std::uint32_t row : *std::get<2>(by_class[i * by_class.size() / taken]))
      parts[row] = static_cast<std::uint32_t>(i % kLeastHeldBackGroups);
  }
  HeldBack held;
  for (const auto& [row, part] : parts) {
    held.rows.push_back(row);
    held.parts.push_back(part);
  }
  return held;
}

}  // namespace frag::trainer
