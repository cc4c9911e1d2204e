// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/pixels/network/held_sources.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <map>
#include <numeric>
#include <set>
#include <tuple>
#include <utility>

#include "libfrag/base/random.h"
#include "trainer/auto/plan/rules.h"
#include "trainer/data/batch.h"

namespace frag::trainer {
namespace {

// Images that are held back together or not at all.
struct SourceSet {
  std::vector<std::uint32_t> sources{};
  std::vector<double> areas{};
  std::size_t groups = 0;
  bool may_test = true;

  void add(const SourceSet& more) {
    sources.insert(sources.end(), more.sources.begin(), more.sources.end());
    areas.resize(more.areas.size());
    std::ranges::transform(areas, more.areas, areas.begin(), std::plus());
    groups += more.groups;
    may_test = may_test && more.may_test;
  }
};

// Takes groups in that order until they are enough.
SourceSet first_that_fit(const std::vector<SourceSet>& groups, std::span<const std::uint32_t> order,
                         const SourceSet& all) {
  const auto images = static_cast<double>(all.sources.size());
  const std::size_t least_groups = std::clamp<std::size_t>(groups.size() / 3, 1, kTestedGroups);
  SourceSet held;
  for (const std::uint32_t i : order) {
    SourceSet more = held;
    more.add(groups[i]);
    // The first group may be large, since one of two groups often is.
    const bool is_first = held.groups == 0;
    const double most_of_class = is_first ? 2.0 / 3 : 0.5, most = is_first ? 2.0 / 3 : 1.0 / 3;
    const bool leaves_classes = std::ranges::equal(
        more.areas, all.areas,
        [&](double taken, double whole) { return taken <= most_of_class * whole; });
    if (!more.may_test || static_cast<double>(more.sources.size()) > most * images ||
        !leaves_classes)
      continue;
    held = std::move(more);
    if (held.groups >= least_groups &&
        static_cast<double>(held.sources.size()) >= std::round(kShareOfTestedMaps * images))
      break;
  }
  return held;
}

// The less the better, in this order: missing classes, missing groups, the share of the images
// beyond a third, and how unevenly it takes from the classes.
auto flaws_of(const SourceSet& held, const SourceSet& all) {
  std::size_t missing = 0;
  double uneven = 0;
  // A fixed share of the area would favour small images whenever few images are a large share.
  const double share =
      static_cast<double>(held.sources.size()) / static_cast<double>(all.sources.size());
  for (std::size_t c = 0; c < all.areas.size(); ++c) {
    if (all.areas[c] == 0) continue;
    missing += held.areas[c] == 0 ? 1 : 0;
    uneven += std::abs(held.areas[c] / all.areas[c] - share);
  }
  return std::tuple(missing, kTestedGroups - std::min(kTestedGroups, held.groups),
                    std::max(0.0, share - 1.0 / 3), uneven);
}

}  // namespace

std::vector<std::uint32_t> sources_to_test(std::span<const LabelledSource> all,
                                           std::uint64_t seed) {
  constexpr std::uint64_t kOrders = 32;
  const bool is_one_group = std::ranges::all_of(
      all, [&](const LabelledSource& one) { return one.group == all.front().group; });
  std::map<std::uint32_t, SourceSet> by_number;
  for (const LabelledSource& one : all)
    by_number[is_one_group ? one.source : one.group].add(
        {{one.source}, one.areas, 0, one.may_test});
  std::vector<SourceSet> groups;
  SourceSet whole;
  for (auto& [number, group] : by_number) {
    group.groups = 1;
    whole.add(groups.emplace_back(std::move(group)));
  }
  SourceSet best;
  for (std::uint64_t attempt = 0; attempt < (is_one_group ? 1 : kOrders); ++attempt) {
    std::vector<std::uint32_t> order = shuffled_order(groups.size(), mix64(seed) + attempt);
    if (is_one_group) std::ranges::sort(order, std::greater());
    SourceSet held = first_that_fit(groups, order, whole);
    if (held.groups > 0 && (best.groups == 0 || flaws_of(held, whole) < flaws_of(best, whole)))
      best = std::move(held);
  }
  std::ranges::sort(best.sources);
  return best.sources;
}

std::vector<std::vector<std::uint32_t>> further_folds(std::vector<LabelledSource> all,
                                                      const std::vector<std::uint32_t>& first,
                                                      std::uint64_t seed) {
  std::vector<std::vector<std::uint32_t>> folds;
  std::set<std::uint32_t> tested;  // groups
  for (std::vector<std::uint32_t> fold = first;; folds.push_back(fold)) {
    for (const LabelledSource& one : all) {
      if (std::ranges::binary_search(fold, one.source)) tested.insert(one.group);
    }
    for (LabelledSource& one : all) one.may_test = !tested.contains(one.group);
    fold = sources_to_test(all, seed);
    // A network that lacks most of the images would say little about the delivered one.
    const bool is_too_large = fold.size() > first.size() && 5 * fold.size() >= 3 * all.size();
    if (fold.empty() || is_too_large || tested.size() >= kCrossValidatedGroups) return folds;
  }
}

}  // namespace frag::trainer
