// SPDX-License-Identifier: Apache-2.0
#include "libfrag/dataset/split/balance.h"

#include <algorithm>
#include <catch2/catch.hpp>
#include <cmath>
#include <map>
#include <set>

#include "libfrag/base/random.h"

using namespace frag;

namespace {

using Splits = std::vector<std::uint32_t>;

std::vector<SplitGroup> random_groups(SplitMix64& random, std::size_t count) {
  const std::uint64_t classes = 1 + random.below(3);
  std::vector<SplitGroup> groups;
  for (std::size_t i = 0; i < count; ++i) {
    SplitGroup group{"g" + std::to_string(i), {}};
    group.fragments[static_cast<std::uint32_t>(random.below(classes))] = 1 + random.below(40);
    group.fragments[static_cast<std::uint32_t>(random.below(classes))] = 1 + random.below(40);
    groups.push_back(std::move(group));
  }
  return groups;
}

constexpr std::uint32_t kAllClasses = UINT32_MAX;

struct Quality {
  int missing = 0;        // classes that a split lacks, and empty splits
  double difference = 0;  // between wanted and actual shares, over classes and in total
  double largest = 0;     // share of one group
  bool operator<(const Quality& other) const {
    return std::pair(missing, difference) < std::pair(other.missing, other.difference);
  }
};

Quality quality_of(const std::vector<SplitGroup>& groups, const std::vector<double>& shares,
                   const Splits& splits) {
  std::map<std::uint32_t, std::vector<double>> found;
  std::map<std::uint32_t, double> sums;
  for (const SplitGroup& group : groups) {
    for (const auto& [number, fragments] : group.fragments) {
      sums[number] += static_cast<double>(fragments);
      sums[kAllClasses] += static_cast<double>(fragments);
    }
  }
  Quality quality;
  for (std::size_t i = 0; i < groups.size(); ++i) {
    double all = 0;
    const auto add = [&](std::uint32_t number, double fragments) {
      found[number].resize(shares.size());
      found[number][splits[i]] += fragments / sums[number];
      quality.largest = std::max(quality.largest, fragments / sums[number]);
    };
    for (const auto& [number, fragments] : groups[i].fragments) {
      add(number, static_cast<double>(fragments));
      all += static_cast<double>(fragments);
    }
    add(kAllClasses, all);
  }
  double squares = 0;
  for (const auto& [number, actual] : found) {
    for (std::size_t split = 0; split < shares.size(); ++split) {
      if (actual[split] == 0) ++quality.missing;
      squares += std::pow(actual[split] - shares[split], 2);
    }
  }
  quality.difference = std::sqrt(squares);
  return quality;
}

// The best of all assignments.
Quality best_quality(const std::vector<SplitGroup>& groups, const std::vector<double>& shares) {
  Splits splits(groups.size(), 0);
  Quality best = quality_of(groups, shares, splits);
  while (true) {
    std::size_t i = 0;
    while (i < splits.size() && ++splits[i] == shares.size()) splits[i++] = 0;
    if (i == splits.size()) return best;
    best = std::min(best, quality_of(groups, shares, splits));
  }
}

}  // namespace

TEST_CASE("no other assignment of a few groups has more classes in all splits, or nearer shares") {
  SplitMix64 random(41);
  for (int trial = 0; trial < 40; ++trial) {
    const auto groups = random_groups(random, 3 + random.below(5));
    const std::vector<double> shares =
        trial % 2 == 0 ? std::vector{0.7, 0.15, 0.15} : std::vector{0.8, 0.2};
    const Quality ours = quality_of(groups, shares, balance_groups(groups, shares, random.next()));
    const Quality best = best_quality(groups, shares);
    INFO(trial);
    CHECK(ours.missing == best.missing);
    CHECK(ours.difference == Approx(best.difference).margin(1e-6));
  }
}

TEST_CASE("with more groups, the shares are within one group of the nearest") {
  SplitMix64 random(44);
  const std::vector<double> shares{0.7, 0.15, 0.15};
  for (int trial = 0; trial < 4; ++trial) {
    const auto groups = random_groups(random, 11);
    const Quality ours = quality_of(groups, shares, balance_groups(groups, shares, random.next()));
    const Quality best = best_quality(groups, shares);
    INFO(trial);
    CHECK(ours.missing == best.missing);
    CHECK(ours.difference <= best.difference + best.largest);
  }
}

TEST_CASE("two rare classes are in every split or fold that their groups can reach") {
  SplitMix64 random(45);
  for (int table = 0; table < 100; ++table) {
    const std::vector<double> shares =
        table % 2 == 0 ? std::vector{0.7, 0.15, 0.15} : std::vector{0.2, 0.2, 0.2, 0.2, 0.2};
    std::vector<SplitGroup> groups;
    for (int i = 0; i < 20; ++i)
      groups.push_back({"p" + std::to_string(i), {{0, 1 + random.below(200)}}});
    std::map<std::uint32_t, std::size_t> having;
    for (std::uint32_t rare = 1; rare <= 2; ++rare) {
      for (int i = 0; i < 6; ++i) groups[random.below(9)].fragments[rare] = 1 + random.below(9);
    }
    const Splits splits = balance_groups(groups, shares, random.next());
    std::map<std::uint32_t, std::set<std::uint32_t>> reached;
    for (std::size_t i = 0; i < groups.size(); ++i) {
      for (const auto& [number, fragments] : groups[i].fragments) {
        ++having[number];
        reached[number].insert(splits[i]);
      }
    }
    INFO(table);
    for (const auto& [number, found] : reached)
      CHECK(found.size() == std::min(having[number], shares.size()));
  }
}

TEST_CASE("shares that whole groups can meet are met with every seed") {
  std::vector<SplitGroup> groups;
  for (const std::uint64_t size : {6, 6, 3, 3})
    groups.push_back({"g" + std::to_string(groups.size()), {{0, size}, {1, size}}});
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    const Splits splits = balance_groups(groups, std::vector{0.7, 0.15, 0.15}, seed);
    INFO(seed);
    CHECK((splits[0] == 0 && splits[1] == 0));
    CHECK(splits[2] + splits[3] == 3);
  }
}

TEST_CASE("settled groups keep their split, and the others make up for them") {
  SplitMix64 random(42);
  auto groups = random_groups(random, 60);
  for (std::size_t i = 0; i < 20; ++i) groups[i].split = static_cast<std::uint32_t>(i % 2);
  const std::vector<double> shares{0.5, 0.25, 0.25};
  const Splits splits = balance_groups(groups, shares, 1);
  for (std::size_t i = 0; i < 20; ++i) CHECK(splits[i] == i % 2);
  CHECK(quality_of(groups, shares, splits).difference < 0.05);
}

TEST_CASE("a class in a few mixed groups is in every split") {
  std::vector<SplitGroup> groups;
  for (int i = 0; i < 20; ++i) {
    groups.push_back({"p" + std::to_string(i), {{0, 3}}});
    if (i < 4) groups.back().fragments[1] = 1;
  }
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    const Splits splits = balance_groups(groups, std::vector{0.7, 0.15, 0.15}, seed);
    for (std::uint32_t split = 0; split < 3; ++split)
      CHECK(std::count(splits.begin(), splits.begin() + 4, split) > 0);
  }
}
