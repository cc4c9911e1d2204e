// SPDX-License-Identifier: Apache-2.0
//
// The search behind Splitter::v2. Pure functions of integers, so the result is equal on every
// machine; thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

namespace frag {

// Sources that must be in one split.
struct SplitGroup {
  std::string name;
  std::map<std::uint32_t, std::uint64_t> fragments;  // by class number
  std::optional<std::uint32_t> split{};              // if it is already settled
};

// What a split must have before its share counts.
struct SplitNeeds {
  // A class that the first split lacks counts more than all other pairs of rule 1.
  bool first_needs_all = false;
  // After rule 1: the last split has kTestedGroups of each class that has kGroupsToTest.
  bool last_is_test = false;
};
inline constexpr std::int64_t kTestedGroups = 3, kGroupsToTest = 10;

// The split of every group, as an index into `shares`, which sum to 1. The result minimises
// (exactly for few groups, such as 10 for 3 splits, otherwise as far as a bounded search finds it)
//   1. the number of pairs of a class and a split without a group of that class;
//   2. the squared differences between the wanted and the actual shares of the fragments, summed
//      over the splits of every class and of all classes together.
// `seed` chooses between results that are equally good. Settled groups keep their split. `groups`
// are sorted by name.
std::vector<std::uint32_t> balance_groups(std::span<const SplitGroup> groups,
                                          std::span<const double> shares, std::uint64_t seed,
                                          SplitNeeds needs = {});

}  // namespace frag
