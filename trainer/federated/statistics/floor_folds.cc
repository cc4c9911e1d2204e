// SPDX-License-Identifier: Apache-2.0
#include "trainer/federated/statistics/floor_folds.h"

#include <algorithm>
#include <map>
#include <set>

#include "libfrag/base/random.h"

namespace frag::trainer {
namespace {

using GroupsOfClasses = std::map<std::uint32_t, std::set<std::uint32_t>>;
using FoldsOfGroups = std::map<std::uint32_t, std::uint32_t>;

GroupsOfClasses classes_with(std::span<const GroupedImage> images, std::size_t least_groups) {
  GroupsOfClasses classes;
  for (const GroupedImage& image : images) classes[image.label].insert(image.group);
  std::erase_if(classes, [&](const auto& one) {
    return one.first == kWithheld || one.second.size() < least_groups;
  });
  return classes;
}

// By fold: how many of the groups are in it so far.
std::vector<std::size_t> counts_in(const FoldsOfGroups& folds,
                                   const std::set<std::uint32_t>& groups) {
  std::vector<std::size_t> counts(kMostSiteFolds);
  for (const std::uint32_t group : groups) {
    if (const auto found = folds.find(group); found != folds.end()) ++counts[found->second];
  }
  return counts;
}

// A group of several classes is placed by the rarest one, into that class's emptiest fold.
FoldsOfGroups deal_groups(const GroupsOfClasses& classes, std::size_t floor, std::size_t most,
                          std::uint64_t seed) {
  std::vector<std::uint32_t> labels;
  for (const auto& [label, groups] : classes) labels.push_back(label);
  std::ranges::stable_sort(labels, {}, [&](std::uint32_t one) { return classes.at(one).size(); });
  FoldsOfGroups folds;
  for (const std::uint32_t label : labels) {
    std::vector<std::uint32_t> groups(classes.at(label).begin(), classes.at(label).end());
    std::vector<std::size_t> counts = counts_in(folds, classes.at(label));
    counts.resize(std::min(groups.size() / floor, most));
    std::erase_if(groups, [&](std::uint32_t group) { return folds.contains(group); });
    std::ranges::sort(groups, {}, [&](std::uint32_t group) { return mix64(seed + group); });
    for (const std::uint32_t group : groups) {
      const auto emptiest = std::ranges::min_element(counts);
      folds[group] = static_cast<std::uint32_t>(emptiest - counts.begin());
      ++*emptiest;
    }
  }
  return folds;
}

bool keeps_floor(const GroupsOfClasses& classes, const FoldsOfGroups& folds, std::size_t floor) {
  return std::ranges::all_of(classes, [&](const auto& of_class) {
    return std::ranges::all_of(counts_in(folds, of_class.second),
                               [&](std::size_t one) { return one == 0 || one >= floor; });
  });
}

std::vector<std::uint32_t> folds_of_images(std::span<const GroupedImage> images,
                                           const GroupsOfClasses& classes,
                                           const FoldsOfGroups& folds) {
  std::vector<std::uint32_t> of_images;
  for (const GroupedImage& image : images)
    of_images.push_back(classes.contains(image.label) ? folds.at(image.group) : kWithheld);
  return of_images;
}

}  // namespace

std::vector<std::uint32_t> full_folds(std::span<const GroupedImage> images, std::size_t floor,
                                      std::uint32_t folds, std::uint64_t seed) {
  GroupsOfClasses classes = classes_with(images, floor * folds);
  const FoldsOfGroups dealt = deal_groups(classes, floor, folds, seed);
  std::erase_if(classes, [&](const auto& one) {
    const std::vector<std::size_t> counts = counts_in(dealt, one.second);
    return std::ranges::min(std::span(counts).first(folds)) < floor;
  });
  return folds_of_images(images, classes, dealt);
}

// Groups of several classes can break the floor. It holds at the latest if all are in one fold.
std::vector<std::uint32_t> folds_above_floor(std::span<const GroupedImage> images,
                                             std::size_t floor, std::uint64_t seed) {
  const GroupsOfClasses classes = classes_with(images, floor);
  for (std::size_t most = kMostSiteFolds;; --most) {
    const FoldsOfGroups dealt = deal_groups(classes, floor, most, seed);
    if (keeps_floor(classes, dealt, floor)) return folds_of_images(images, classes, dealt);
  }
}

}  // namespace frag::trainer
