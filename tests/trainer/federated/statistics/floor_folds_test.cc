// SPDX-License-Identifier: Apache-2.0
#include "trainer/federated/statistics/floor_folds.h"

#include <catch2/catch.hpp>
#include <map>
#include <set>

#include "libfrag/base/random.h"

namespace frag::trainer {

TEST_CASE("no class of a fold has fewer groups than the floor, even if groups mix classes") {
  const std::uint32_t full = GENERATE(0, 2, 5);  // folds that each class must fill; 0: any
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
    const std::vector<std::uint32_t> folds =
        full > 0 ? full_folds(images, floor, full, seed) : folds_above_floor(images, floor, seed);
    std::map<std::pair<std::uint32_t, std::uint32_t>, std::set<std::uint32_t>> cells;
    for (std::size_t i = 0; i < images.size(); ++i) {
      const bool has_few = of_class[images[i].label].size() < floor * std::max(1U, full);
      if (full == 0 || seed % 4 == 0) REQUIRE((folds[i] == kWithheld) == has_few);
      if (folds[i] == kWithheld) continue;
      cells[{images[i].label, folds[i]}].insert(images[i].group);
      folds_of_group[images[i].group].insert(folds[i]);
    }
    for (const auto& [cell, groups] : cells) {
      REQUIRE(groups.size() >= floor);
      for (std::uint32_t fold = 0; fold < full; ++fold) REQUIRE(cells.contains({cell.first, fold}));
    }
    for (const auto& [group, some] : folds_of_group) REQUIRE(some.size() == 1);
  }
}

TEST_CASE("a class takes as many folds as its groups allow") {
  for (const auto& [groups, wanted] : std::map<std::uint32_t, std::set<std::uint32_t>>{
           {4, {kWithheld}}, {9, {0}}, {10, {0, 1}}, {99, {0, 1, 2, 3, 4}}}) {
    std::vector<GroupedImage> images;
    for (std::uint32_t group = 0; group < groups; ++group) images.push_back({0, group});
    const std::vector<std::uint32_t> folds = folds_above_floor(images, 5, 1);
    CHECK(std::set(folds.begin(), folds.end()) == wanted);
  }
}

}  // namespace frag::trainer
