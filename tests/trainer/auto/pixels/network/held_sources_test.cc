// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/pixels/network/held_sources.h"

#include <algorithm>
#include <catch2/catch.hpp>
#include <cstdint>
#include <map>
#include <set>
#include <vector>

using namespace frag::trainer;

namespace {

using Numbers = std::vector<std::uint32_t>;

// Image i is in groups[i], and has two classes of equal areas.
std::vector<LabelledSource> labelled_in(const Numbers& groups) {
  std::vector<LabelledSource> all;
  all.reserve(groups.size());
  for (const std::uint32_t group : groups)
    all.push_back({static_cast<std::uint32_t>(all.size()), group, {50, 50}});
  return all;
}

}  // namespace

TEST_CASE("whole groups with a fifth of the images test a network of pixels", "[held_sources]") {
  Numbers groups(60);
  for (std::uint32_t i = 0; i < groups.size(); ++i) groups[i] = i % 20;
  const Numbers held = sources_to_test(labelled_in(groups), GENERATE(1, 2, 3));
  std::set<std::uint32_t> own;
  for (const std::uint32_t source : held) own.insert(groups[source]);
  CHECK(held.size() == 12);
  CHECK(own.size() == 4);
  CHECK(std::ranges::is_sorted(held));
}

TEST_CASE("few images still leave a test", "[held_sources]") {
  CHECK(sources_to_test(labelled_in({0, 1, 2, 3, 4, 5}), 1).size() == 2);
  CHECK(sources_to_test(labelled_in({0, 1}), 1).size() == 1);
  CHECK(sources_to_test(labelled_in({0, 0, 0, 0, 0, 1}), 1) == Numbers{5});
  CHECK(sources_to_test(labelled_in({0}), 1).empty());
}

TEST_CASE("small images are not preferred for the test", "[held_sources]") {
  std::vector<LabelledSource> all = labelled_in({0, 1, 2, 3, 4, 5});
  all[4].areas = all[5].areas = {150, 150};
  CHECK(sources_to_test(all, GENERATE(1, 2, 3)).back() >= 4);
}

TEST_CASE("a group with most of the images is held out neither first nor later", "[held_sources]") {
  Numbers groups(20, 2);
  for (std::uint32_t i = 0; i < 8; ++i) groups[i] = i / 4;
  std::vector<LabelledSource> all = labelled_in(groups);
  for (std::uint32_t i = 0; i < 8; ++i) all[i].areas = {i < 4 ? 40.0 : 60.0, i < 4 ? 60.0 : 40.0};
  const Numbers first = sources_to_test(all, GENERATE(1, 2, 3));
  CHECK(first.size() == 4);
  const std::vector<Numbers> folds = further_folds(all, first, 1);
  REQUIRE(folds.size() == 1);
  CHECK(folds[0].size() == 4);
}

TEST_CASE("further folds test each group once, until ten are tested", "[held_sources]") {
  const auto [groups, folds, tested] = GENERATE(table<std::uint32_t, std::size_t, std::size_t>(
      {{1, 0, 1}, {2, 1, 2}, {6, 2, 6}, {7, 3, 7}, {20, 2, 12}, {60, 0, 12}}));
  Numbers of_images(2 * std::size_t{groups});
  for (std::uint32_t i = 0; i < of_images.size(); ++i) of_images[i] = i % groups;
  const std::vector<LabelledSource> all = labelled_in(of_images);
  const Numbers first = sources_to_test(all, 1);
  std::vector<Numbers> held = further_folds(all, first, 1);
  CHECK(held.size() == folds);
  held.push_back(first);
  std::map<std::uint32_t, std::set<const Numbers*>> folds_of_group;
  for (const Numbers& fold : held) {
    for (const std::uint32_t source : fold) folds_of_group[of_images[source]].insert(&fold);
  }
  CHECK(folds_of_group.size() == tested);
  for (const auto& [group, own] : folds_of_group) CHECK(own.size() == 1);
}

TEST_CASE("the last slices of a single stack test it", "[held_sources]") {
  CHECK(sources_to_test(labelled_in(Numbers(20, 7)), GENERATE(1, 2)) == Numbers{16, 17, 18, 19});
}

TEST_CASE("a rare class is both learned and tested", "[held_sources]") {
  std::vector<LabelledSource> all = labelled_in({0, 1, 2, 3, 4, 5, 6, 7, 8, 9});
  for (LabelledSource& one : all)
    one.areas = {50, one.source < 2 ? 1.0 : 0, one.source == 9 ? 1.0 : 0};
  const Numbers held = sources_to_test(all, GENERATE(range(1, 9)));
  CHECK(std::ranges::count_if(held, [](std::uint32_t source) { return source < 2; }) == 1);
  CHECK(held.back() != 9);
}

TEST_CASE("an image that the first weights know keeps its group out of the test",
          "[held_sources]") {
  std::vector<LabelledSource> all = labelled_in({0, 0, 1, 1, 2, 2});
  all[0].may_test = all[5].may_test = false;
  CHECK(sources_to_test(all, GENERATE(1, 2, 3)) == Numbers{2, 3});
  all[3].may_test = false;
  CHECK(sources_to_test(all, 1).empty());
}
