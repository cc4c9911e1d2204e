// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/prepare/items.h"

#include <catch2/catch.hpp>
#include <map>
#include <numeric>
#include <set>

#include "libfrag/dataset/folder.h"
#include "tests/support/support.h"

using namespace frag;
using namespace frag::trainer;

namespace {

// Each group has two items.
Items items_in_groups(const std::vector<std::uint32_t>& groups_of_classes) {
  Items items;
  for (std::uint32_t label = 0, group = 0; label < groups_of_classes.size(); ++label) {
    for (std::uint32_t i = 0; i < groups_of_classes[label]; ++i, ++group)
      items.all.insert(items.all.end(), 2, {.sources = {}, .label = label, .group = group});
  }
  return items;
}

}  // namespace

TEST_CASE("folds keep groups whole and spread every class") {
  const Items items = items_in_groups({40, 10, 3});
  const std::vector<std::uint32_t> folds = folds_of(items, 10, 1);
  std::map<std::uint32_t, std::set<std::uint32_t>> of_groups, of_classes;
  for (std::size_t i = 0; i < folds.size(); ++i) {
    of_groups[items.all[i].group].insert(folds[i]);
    of_classes[items.all[i].label].insert(folds[i]);
  }
  for (const auto& [group, some] : of_groups) CHECK(some.size() == 1);
  CHECK(of_classes[1].size() == 10);
  CHECK(of_classes[2].size() == 3);
  CHECK(folds_of(items, 10, 2) != folds);
}

TEST_CASE("a class with two groups cannot be measured, and one group gives one fold") {
  CHECK(can_be_measured(items_in_groups({3, 3})));
  CHECK(can_be_measured(items_in_groups({3, 3, 1})));
  CHECK_FALSE(can_be_measured(items_in_groups({30, 2})));
  CHECK(folds_of(items_in_groups({1, 1}), 10, 1) == std::vector<std::uint32_t>(4));
}

TEST_CASE("fragments as items are distinct, and even over classes and sources") {
  const test::TempDir folder;
  const DatasetFolder dataset(test::small_dataset(folder, 3, 4));
  const Catalog& catalog = dataset.catalog();
  std::vector<std::uint32_t> groups(catalog.sources().size());
  std::iota(groups.begin(), groups.end(), 0);
  const ItemSources from{catalog, groups, sources_in(catalog, "")};
  std::map<std::uint32_t, std::set<FragmentId>> of_sources;
  for (const Item& item : fragment_items(from, 24).all) {
    CHECK(catalog.class_of(item.fragment) == item.label);
    of_sources[item.sources.front()].insert(item.fragment);
  }
  CHECK(of_sources.size() == 12);
  for (const auto& [source, ids] : of_sources) CHECK(ids.size() == 2);
  CHECK(fragment_items(from, UINT32_MAX).all.size() == catalog.kept());
  CHECK_THROWS_WITH(sources_in(catalog, "tset"), Catch::Contains("its splits are train"));
}
