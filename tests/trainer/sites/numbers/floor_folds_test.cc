// SPDX-License-Identifier: Apache-2.0
#include "trainer/sites/numbers/floor_folds.h"

#include <catch2/catch.hpp>
#include <map>
#include <set>

#include "libfrag/base/random.h"

namespace frag::trainer {

TEST_CASE("no class of a fold has fewer groups than the floor, even if groups mix classes") {
  const std::vector<std::uint32_t> first_folds{0, 3, 4};
  for (std::uint64_t seed = 0; seed < 300; ++seed) {
    SplitMix64 random(seed);
    const std::size_t floor = 1 + random.below(6);
    std::vector<GroupedImage> images(1 + random.below(150));
    std::map<std::uint32_t, std::set<std::uint32_t>> of_class, folds_of_group;
    for (GroupedImage& image : images) {
      image.group = static_cast<std::uint32_t>(random.below(60));
      image.label = random.below(10) < seed % 4 ? static_cast<std::uint32_t>(random.below(3))
                                                : image.group % 3;
      of_class[image.label].insert(image.group);
    }
    const std::vector<std::uint32_t> folds = folds_above_floor(images, floor, first_folds, seed);
    std::map<std::pair<std::uint32_t, std::uint32_t>, std::set<std::uint32_t>> cells;
    for (std::size_t i = 0; i < images.size(); ++i) {
      REQUIRE((folds[i] == kWithheld) == (of_class[images[i].label].size() < floor));
      if (folds[i] == kWithheld) continue;
      cells[{images[i].label, folds[i]}].insert(images[i].group);
      folds_of_group[images[i].group].insert(folds[i]);
    }
    for (const auto& [cell, groups] : cells) REQUIRE(groups.size() >= floor);
    for (const auto& [group, some] : folds_of_group) REQUIRE(some.size() == 1);
  }
}

TEST_CASE("a class takes as many folds as its groups allow") {
  for (const auto& [groups, wanted] : std::map<std::uint32_t, std::set<std::uint32_t>>{
           {4, {kWithheld}}, {9, {4}}, {10, {4, 0}}, {99, {0, 1, 2, 3, 4}}}) {
    std::vector<GroupedImage> images;
    for (std::uint32_t group = 0; group < groups; ++group) images.push_back({0, group});
    const std::vector<std::uint32_t> folds = folds_above_floor(images, 5, std::vector{4U}, 1);
    CHECK(std::set(folds.begin(), folds.end()) == wanted);
  }
}

}  // namespace frag::trainer
