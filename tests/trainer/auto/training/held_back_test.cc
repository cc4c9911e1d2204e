// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/training/held_back.h"

#include <catch2/catch.hpp>
#include <set>

namespace frag::trainer {
namespace {

// Groups of two images in five folds; every seventh group is of the rare class.
Items paired_items(std::uint32_t groups) {
  Items items;
  for (std::uint32_t i = 0; i < 2 * groups; ++i) {
    const std::uint32_t group = i % groups;
    items.all.push_back({.sources = {i}, .label = group % 7 == 0 ? 1U : 0U, .group = group});
    items.folds.push_back(group % 5);
  }
  return items;
}

}  // namespace

TEST_CASE("the choice and the verdict get different whole groups of the first fold") {
  const std::uint32_t groups = GENERATE(1000, 12000);
  const Items items = paired_items(groups);
  const HeldBack held = hold_back(items, 1).value();
  std::set<std::uint32_t> all;
  for (const ItemRows& rows : {held.choice, held.verdict}) {
    double rare = 0;
    for (const std::uint32_t row : rows) {
      CHECK(items.folds[row] == 0);
      all.insert(items.all[row].group);
      rare += items.all[row].label;
    }
    CHECK(rows.size() == 2 * std::min(1000U, groups / 10));
    CHECK(rare / static_cast<double>(rows.size()) == Approx(1.0 / 7).margin(0.01));
  }
  CHECK(2 * all.size() == held.choice.size() + held.verdict.size());
}

TEST_CASE("too few groups are not divided further") {
  CHECK_FALSE(hold_back(paired_items(990), 1));
}

}  // namespace frag::trainer
