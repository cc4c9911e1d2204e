// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/images/tuning/held_out_split.h"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

#include "libfrag/base/random.h"
#include "trainer/auto/plan/rules.h"
#include "trainer/evaluation/verdict/findings.h"

namespace frag::trainer {
namespace {

constexpr std::size_t kEnoughHeldBack = 2000;  // images

struct GroupOfItems {
  std::uint32_t fold = 0;
  std::uint64_t lot = 0;
  ItemRows rows = {};
  std::set<std::uint32_t> classes = {};
  bool is_held = false;
};

// By class, and in random order within one.
std::vector<GroupOfItems> groups_of(const Items& items, std::uint64_t seed) {
  std::map<std::uint32_t, GroupOfItems> by_number;
  for (std::uint32_t row = 0; row < items.folds.size(); ++row) {
    const Item& item = items.all[row];
    GroupOfItems& group =
        by_number
            .try_emplace(item.group,
                         GroupOfItems{items.folds[row], mix64(mix64(seed) + item.group)})
            .first->second;
    group.rows.push_back(row);
    group.classes.insert(item.label);
  }
  std::vector<GroupOfItems> groups;
  groups.reserve(by_number.size());
  for (auto& entry : by_number) groups.push_back(std::move(entry.second));
  std::ranges::sort(groups, {},
                    [](const GroupOfItems& one) { return std::tie(one.classes, one.lot); });
  return groups;
}

// All groups of the first folds, or of many images an even selection.
std::vector<GroupOfItems*> first_groups(std::vector<GroupOfItems>& groups, std::size_t all_images) {
  constexpr std::size_t kEnoughGroups = 100;
  const auto images_in = [&](std::uint32_t folds) {
    std::size_t count = 0;
    for (const GroupOfItems& one : groups) count += one.fold < folds ? one.rows.size() : 0;
    return count;
  };
  std::uint32_t folds = 1;
  while (images_in(folds) < std::min(all_images, std::max(kLeastHeldBackImages, all_images / 6)))
    ++folds;
  std::vector<GroupOfItems*> first, some;
  for (GroupOfItems& one : groups) {
    if (one.fold < folds) first.push_back(&one);
  }
  const std::size_t taken = std::min(
      first.size(), std::max(kEnoughGroups, first.size() * kEnoughHeldBack / images_in(folds)));
  some.reserve(taken);
  for (std::size_t i = 0; i < taken; ++i) some.push_back(first[i * first.size() / taken]);
  return some;
}

// Every class keeps half of its groups.
class Holding {
 public:
  Holding(std::vector<GroupOfItems> all, std::size_t images, std::size_t most)
      : groups(std::move(all)), images_(images), most_(most) {
    for (const GroupOfItems& group : groups) {
      for (const std::uint32_t label : group.classes) ++of_class_[label].all;
    }
  }

  void hold(GroupOfItems& group) {
    const auto can_spare = [&](std::uint32_t label) {
      return 2 * (of_class_[label].held + 1) <= of_class_[label].all;
    };
    if (group.is_held || held_images_ + group.rows.size() > most_ ||
        !std::ranges::all_of(group.classes, can_spare))
      return;
    group.is_held = true;
    held_images_ += group.rows.size();
    ++held_groups_;
    for (const std::uint32_t label : group.classes) ++of_class_[label].held;
  }

  void complete_classes() {
    const auto lacks_groups = [&](std::uint32_t label) {
      return of_class_[label].held < kGroupsForEstimate &&
             of_class_[label].all >= 2 * kGroupsForEstimate;
    };
    for (GroupOfItems& group : groups) {
      if (std::ranges::any_of(group.classes, lacks_groups)) hold(group);
    }
  }

  void fill_up(std::size_t images) {
    for (GroupOfItems& group : groups) {
      if (held_images_ < images || held_groups_ < kLeastHeldBackGroups) hold(group);
    }
  }

  std::optional<HeldOutSplit> result(const HeldBackTest& suits) const;

  std::vector<GroupOfItems> groups;

 private:
  struct GroupCount {
    std::size_t all = 0, held = 0;
  };

  const std::size_t images_, most_;
  std::size_t held_images_ = 0, held_groups_ = 0;
  std::map<std::uint32_t, GroupCount> of_class_;
};

std::optional<HeldOutSplit> Holding::result(const HeldBackTest& suits) const {
  std::map<std::uint32_t, std::uint32_t> parts;  // by row
  std::size_t taken = 0;
  for (const GroupOfItems& group : groups) {
    if (!group.is_held) continue;
    for (const std::uint32_t row : group.rows)
      parts[row] = static_cast<std::uint32_t>(taken % kLeastHeldBackGroups);
    ++taken;
  }
  const auto measured = std::ranges::count_if(
      of_class_, [](const auto& one) { return one.second.held >= kGroupsForEstimate; });
  if (measured < 2 || taken < kLeastHeldBackGroups || parts.size() < kLeastHeldBackImages ||
      3 * parts.size() > images_)
    return std::nullopt;
  HeldOutSplit back;
  for (const auto& [row, part] : parts) {
    back.rows.push_back(row);
    back.parts.push_back(part);
  }
  return !suits || suits(back.rows) ? std::optional(back) : std::nullopt;
}

// Random orders, for a test of the usual size and then of the least; at last the smallest groups.
std::optional<HeldOutSplit> search_groups(const Items& items, const HeldBackTest& suits) {
  constexpr std::uint64_t kOrders = 32;
  const std::size_t images = items.all.size();
  for (std::uint64_t order = 0; order <= 2 * kOrders; ++order) {
    Holding holding(groups_of(items, order), images, images / 3);
    std::ranges::sort(holding.groups, {}, [&](const GroupOfItems& one) {
      return std::pair(order == 2 * kOrders ? one.rows.size() : 0, one.lot);
    });
    holding.complete_classes();
    holding.fill_up(std::max(kLeastHeldBackImages,
                             order < kOrders ? std::min(images / 6, kEnoughHeldBack) : 0));
    if (auto found = holding.result(suits)) return found;
  }
  return std::nullopt;
}

}  // namespace

std::optional<HeldOutSplit> choose_held_out(const Items& items, std::uint64_t seed,
                                            const HeldBackTest& suits) {
  std::optional<HeldOutSplit> searched = search_groups(items, suits);
  if (!searched) return std::nullopt;
  Holding holding(groups_of(items, seed), items.all.size(), items.all.size());
  for (GroupOfItems* group : first_groups(holding.groups, items.all.size())) holding.hold(*group);
  holding.complete_classes();
  const std::optional<HeldOutSplit> drawn = holding.result(suits);
  return drawn ? drawn : searched;
}

}  // namespace frag::trainer
