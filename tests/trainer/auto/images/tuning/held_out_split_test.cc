// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/images/tuning/held_out_split.h"

#include <catch2/catch.hpp>
#include <map>
#include <set>

#include "libfrag/base/random.h"

namespace frag::trainer {
namespace {

// Every seventh group is of the rare class.
Items grouped_items(std::uint32_t groups, std::uint32_t size, std::uint32_t folds = 5) {
  Items items;
  for (std::uint32_t i = 0; i < size * groups; ++i) {
    const std::uint32_t group = i % groups;
    items.all.push_back({.sources = {i}, .label = group % 7 == 0 ? 1U : 0U, .group = group});
    items.folds.push_back(group % folds);
  }
  return items;
}

}  // namespace

TEST_CASE("whole groups of the first folds are held back, in parts of whole groups") {
  const auto [groups, size, folds, held_groups] =
      GENERATE(table<std::uint32_t, std::uint32_t, std::uint32_t, std::size_t>(
          {{350, 2, 5, 70}, {14000, 2, 5, 1000}, {140, 100, 5, 28}, {280, 1, 10, 56}}));
  const Items items = grouped_items(groups, size, folds);
  const HeldOutSplit held = choose_held_out(items, 1).value();
  std::map<std::uint32_t, std::uint32_t> parts;  // by group
  double rare = 0;
  for (std::size_t i = 0; i < held.rows.size(); ++i) {
    const Item& item = items.all[held.rows[i]];
    CHECK(items.folds[held.rows[i]] < folds / 5);
    CHECK(parts.try_emplace(item.group, held.parts[i]).first->second == held.parts[i]);
    rare += item.label;
  }
  CHECK(parts.size() == held_groups);
  CHECK(held.rows.size() == held_groups * size);
  CHECK(std::ranges::max(held.parts) + 1 == kLeastHeldBackGroups);
  CHECK(rare / static_cast<double>(held.rows.size()) == Approx(1.0 / 7).margin(0.01));
}

TEST_CASE("a rare class is tested if it has enough groups, and always trains") {
  const auto [rare, expected] =
      GENERATE(table<std::uint32_t, std::size_t>({{1, 0}, {2, 1}, {6, 3}, {10, 3}}));
  Items items = grouped_items(70, 20);
  for (Item& item : items.all) item.label = item.group < rare ? 2 : item.group % 2;
  const HeldOutSplit held = choose_held_out(items, 1).value();
  CHECK(rows_where(held.rows, [&](std::uint32_t row) {
          return items.all[row].label == 2;
        }).size() == 20 * expected);
}

TEST_CASE("too few images or groups are not divided further") {
  CHECK_FALSE(choose_held_out(grouped_items(140, 1, 10), 1));
  CHECK_FALSE(choose_held_out(grouped_items(10, 500), 1));
}

TEST_CASE("the seed never decides whether groups can be held back") {
  int possible = 0;
  for (std::uint64_t number = 0; number < 50; ++number) {
    SplitMix64 random(number);
    Items items;
    const std::uint64_t groups = 10 + random.below(15), classes = 2 + random.below(3);
    for (std::uint32_t group = 0; group < groups; ++group) {
      for (std::uint32_t label = 0; label < classes; ++label) {
        const std::uint64_t images =
            random.below(3) == 0 ? 0 : 1 + random.below(1 + random.below(60));
        items.all.insert(items.all.end(), images, {.sources = {0}, .label = label, .group = group});
      }
    }
    const auto leaves_enough = [&](const ItemRows& rows) {
      return items.all.size() - rows.size() >= 400;
    };
    std::set<bool> outcomes;
    for (std::uint64_t seed = 0; seed < 10; ++seed) {
      items.folds = folds_of(items, 5, seed);
      const std::optional<HeldOutSplit> held = choose_held_out(items, seed, leaves_enough);
      outcomes.insert(held.has_value());
      if (held) CHECK((leaves_enough(held->rows) && held->rows.size() >= kLeastHeldBackImages));
    }
    CHECK(outcomes.size() == 1);
    possible += *outcomes.begin() ? 1 : 0;
  }
  CHECK((possible > 10 && possible < 40));
}

}  // namespace frag::trainer
