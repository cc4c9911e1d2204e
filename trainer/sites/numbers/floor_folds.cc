// SPDX-License-Identifier: Apache-2.0
#include "trainer/sites/numbers/floor_folds.h"

#include <algorithm>
#include <map>
#include <set>

#include "libfrag/base/random.h"

namespace frag::trainer {
namespace {

using GroupsOfClasses = std::map<std::uint32_t, std::set<std::uint32_t>>;
using FoldsOfGroups = std::map<std::uint32_t, std::uint32_t>;

// A group of several classes goes with the rarest one.
FoldsOfGroups deal_groups(const GroupsOfClasses& classes, std::size_t floor, std::size_t most,
                          std::span<const std::uint32_t> first_folds, std::uint64_t seed) {
  std::vector<std::uint32_t> labels;
  for (const auto& [label, groups] : classes) labels.push_back(label);
  std::ranges::stable_sort(labels, {}, [&](std::uint32_t one) { return classes.at(one).size(); });
  FoldsOfGroups folds;
  for (const std::uint32_t label : labels) {
    std::vector<std::uint32_t> groups(classes.at(label).begin(), classes.at(label).end());
    std::erase_if(groups, [&](std::uint32_t group) { return folds.contains(group); });
    std::ranges::sort(groups, {}, [&](std::uint32_t group) { return mix64(seed + group); });
    const std::size_t count = std::clamp<std::size_t>(groups.size() / floor, 1, most);
    for (std::size_t i = 0; i < groups.size(); ++i)
      folds[groups[i]] = static_cast<std::uint32_t>((first_folds[label] + i % count) % kSiteFolds);
  }
  return folds;
}

bool keeps_floor(const GroupsOfClasses& classes, const FoldsOfGroups& folds, std::size_t floor) {
  return std::ranges::all_of(classes, [&](const auto& of_class) {
    std::vector<std::size_t> counts(kSiteFolds);
    for (const std::uint32_t group : of_class.second) ++counts[folds.at(group)];
    return std::ranges::all_of(counts, [&](std::size_t one) { return one == 0 || one >= floor; });
  });
}

// Groups of several classes can break the floor. It holds at the latest if all are in one fold.
FoldsOfGroups folds_of_groups(const GroupsOfClasses& classes, std::size_t floor,
                              std::span<const std::uint32_t> first_folds, std::uint64_t seed) {
  const std::vector<std::uint32_t> together(first_folds.size(), first_folds.front());
  FoldsOfGroups folds = deal_groups(classes, floor, kSiteFolds, first_folds, seed);
  for (std::size_t most = kSiteFolds; !keeps_floor(classes, folds, floor); --most)
    folds = deal_groups(classes, floor, most, together, seed);
  return folds;
}

}  // namespace

std::vector<std::uint32_t> folds_above_floor(std::span<const GroupedImage> images,
                                             std::size_t floor,
                                             std::span<const std::uint32_t> first_folds,
                                             std::uint64_t seed) {
  GroupsOfClasses classes;
  for (const GroupedImage& image : images) classes[image.label].insert(image.group);
  std::erase_if(classes, [&](const auto& one) {
    return one.first == kWithheld || one.second.size() < floor;
  });
  const FoldsOfGroups folds = folds_of_groups(classes, floor, first_folds, seed);
  std::vector<std::uint32_t> of_images;
  for (const GroupedImage& image : images)
    of_images.push_back(classes.contains(image.label) ? folds.at(image.group) : kWithheld);
  return of_images;
}

}  // namespace frag::trainer
