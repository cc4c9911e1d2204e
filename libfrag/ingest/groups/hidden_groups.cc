// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/groups/hidden_groups.h"

#include <algorithm>
#include <limits>
#include <ranges>
#include <set>
#include <utility>

#include "libfrag/base/stop.h"
#include "libfrag/ingest/groups/group_series.h"
#include "libfrag/similarity/cohesion.h"

namespace frag {
namespace {

// How often independent images may get groups, over all candidates.
constexpr double kLevelOfGroups = 0.01;
// Less evidence makes groups coarser, since that cannot flatter a test.
constexpr double kLevelOfCoarser = 0.05;
constexpr double kLeastCorrelation = 0.04, kCorrelationAcrossClasses = 0.1, kClearCorrelation = 0.2;
constexpr double kMostOfClass = 0.6;  // clearly more than one of two equal specimens has
constexpr std::size_t kMostConfirmed = 48, kMostValuesOfFactor = 6, kProbedSources = 400;

struct Confirmed : GroupCandidate {
  Partition cells;  // its groups within classes
  double correlation = 0;
  double recognised = 0;  // see recognised_without()

  GroupEvidence evidence() const {
    return {origin, correlation, count_parts(groups), may_be_splits};
  }
  bool is_finer_than(const Confirmed& other) const {
    return cells != other.cells && refines(cells, other.cells);
  }
};

// Each part of `units` is one member of its group, in each stratum.
Cohesion cohesion_among(const Partition& groups, const Partition& units, const Partition& strata,
                        std::span<const Appearance> appearances, double level,
                        double least = kLeastCorrelation) {
  throw_if_stopped();
  const Partition parts = intersected(units, strata);
  const std::vector<Appearance> means = means_of(parts, appearances);
  std::vector<GroupMember> members;
  for (std::uint32_t i = 0; i < parts.size(); ++i) {
    if (parts[i] == i) members.push_back({strata[i], groups[i], means[i]});
  }
  return cohesion_of(members, level, least);
}

// Without what each part of `factor` has in common.
std::vector<Appearance> apart_from(const Partition& factor,
                                   std::span<const Appearance> appearances) {
  const std::vector<Appearance> common = means_of(factor, appearances);
  std::vector<Appearance> rest(appearances.begin(), appearances.end());
  for (std::size_t i = 0; i < rest.size(); ++i) add_to(rest[i], common[factor[i]], -1);
  return rest;
}

class GroupFinder {
 public:
  GroupFinder(const NamedSources& sources, std::span<const Appearance> appearances,
              const Partition& copies)
      : sources_(sources), classes_(sources.classes), appearances_(appearances) {
    std::vector<GroupCandidate> candidates = group_candidates(sources);
    const double level =
        kLevelOfGroups / static_cast<double>(std::max<std::size_t>(1, candidates.size()));
    confirm(candidates, copies, appearances, level, kLeastCorrelation);
    // A magnification can outweigh the specimens. Taking it out makes others a little cohesive.
    for (const Confirmed& factor : std::vector(confirmed_)) {
      if (count_parts(factor.cells) > kMostValuesOfFactor * count_parts(classes_)) continue;
      confirm(candidates, copies, apart_from(factor.cells, appearances), level, kClearCorrelation);
    }
  }

  HiddenGroups run(const Partition& known) const {
    const std::vector<Confirmed> standing = unexplained();
    HiddenGroups found{known};
    for (const Confirmed& one : coarsest_of(standing)) {
      Partition groups = united(found.groups, one.groups);
      if (!found.taken.empty() &&
          !cohesion_among(groups, found.groups, classes_, appearances_, kLevelOfGroups)
               .is_significant) {
        const Partition rest = of_lone_sources(one.groups, found.groups);
        if (count_parts(rest) == rest.size()) continue;
        groups = united(found.groups, rest);
      }
      found.groups = groups;
      found.taken.push_back(one.evidence());
    }
    // A patient may be one of few with images in two of the coarser groups. Joining those costs
    // little, unlike joining by a factor that cuts across all of them.
    for (const Confirmed& one : standing) {
      if (one.is_setting || found.taken.empty()) continue;
      const Partition groups = united(found.groups, one.groups);
      const auto shared = pairs_of(one.groups) | std::views::keys | std::ranges::to<std::set>();
      const std::size_t crossings =
          count_parts(intersected(one.groups, found.groups)) - count_parts(one.groups);
      const bool is_nearly_nested = 4 * crossings <= shared.size();
      if (is_nearly_nested && 2 * count_parts(groups) > count_parts(found.groups))
        found.groups = groups;
    }
    std::vector<Appearance> rest(appearances_.begin(), appearances_.end());
    for (const Confirmed& one : standing) {
      if (!refines(one.cells, found.groups)) rest = apart_from(one.cells, rest);
    }
    if (const auto next = find_series(sources_, found.groups, rest)) {
      found.groups = united(found.groups, next->series);
      found.taken.push_back(
          {"series of consecutive names", next->correlation, count_parts(next->series)});
    }
    for (const Confirmed& one : standing) {
      if (std::ranges::count(found.taken, one.origin, &GroupEvidence::origin) > 0) continue;
      (refines(one.cells, found.groups) ? found.finer : found.across).push_back(one.evidence());
    }
    std::ranges::stable_sort(found.finer, {}, &GroupEvidence::groups);
    return found;
  }

 private:
  // Moves the candidates that pass to confirmed_.
  void confirm(std::vector<GroupCandidate>& candidates, const Partition& copies,
               std::span<const Appearance> appearances, double level, double least) {
    for (GroupCandidate& one : std::exchange(candidates, {})) {
      const Cohesion cohesion =
          cohesion_among(one.groups, copies, classes_, appearances, level, least);
      if (!cohesion.is_significant) {
        candidates.push_back(std::move(one));
        continue;
      }
      Partition cells = intersected(one.groups, classes_);
      if (is_numbered_per_class(one.groups, cells)) one.groups = cells;
      confirmed_.push_back({std::move(one), std::move(cells), cohesion.correlation});
    }
    while (confirmed_.size() > kMostConfirmed)
      confirmed_.erase(std::ranges::min_element(confirmed_, {}, &Confirmed::correlation));
  }

  // Whether a/1 and b/1 are two specimens, and not one patient with images of both classes.
  bool is_numbered_per_class(const Partition& groups, const Partition& cells) const {
    if (2 * count_parts(cells) < 3 * count_parts(groups)) return false;  // most are in one class
    const std::vector<Appearance> means = means_of(cells, apart_from(classes_, appearances_));
    Partition previous = groups;  // of each group, the cell that was met last
    double products = 0, squares = 0;
    for (std::uint32_t i = 0; i < cells.size(); ++i) {
      if (cells[i] != i || groups[i] == i) continue;
      const Appearance& other = means[std::exchange(previous[groups[i]], i)];
      products += 2 * scalar_product(means[i], other);
      squares += scalar_product(means[i], means[i]) + scalar_product(other, other);
    }
    return products < kCorrelationAcrossClasses * squares;
  }

  // Whether the groups of `fine` resemble each other within those of `coarse`. A magnification can
  // hide that, so each such factor is also taken out.
  bool adds_to(const Confirmed& coarse, const Confirmed& fine) const {
    const Cohesion plain =
        cohesion_among(coarse.cells, fine.cells, classes_, appearances_, kLevelOfCoarser);
    if (plain.is_significant) return true;
    // Few patients with two slides each can pass no test, however similar those are.
    const bool differs_little = 3 * count_parts(coarse.cells) > 2 * count_parts(fine.cells);
    if (plain.correlation >= (differs_little ? 1 : 2) * kClearCorrelation) return true;
    return std::ranges::any_of(confirmed_, [&](const Confirmed& factor) {
      return fine.is_finer_than(factor) && intersected(factor.cells, coarse.cells) == fine.cells &&
             cohesion_among(coarse.cells, fine.cells, classes_,
                            apart_from(factor.cells, appearances_), kLevelOfGroups)
                 .is_significant;
    });
  }

  // Without those that pass only because they hold whole specimens, as any sorting of patients
  // does.
  std::vector<Confirmed> unexplained() const {
    std::vector<Confirmed> standing;
    for (const Confirmed& one : confirmed_) {
      const auto explains = [&](const Confirmed& other) {
        return other.is_finer_than(one) && !adds_to(one, other);
      };
      if (std::ranges::none_of(confirmed_, explains)) standing.push_back(one);
    }
    return standing;
  }

  // By class: the shares of its sources that are alone, and in its largest group. The highest ones.
  std::pair<double, double> lopsidedness(const Partition& groups) const {
    const Partition cells = intersected(groups, classes_);
    std::vector<double> of_class(cells.size()), of_cell(cells.size()), alone(cells.size());
    for (std::size_t i = 0; i < cells.size(); ++i) {
      ++of_class[classes_[i]];
      ++of_cell[cells[i]];
    }
    std::pair<double, double> most;
    for (std::size_t i = 0; i < cells.size(); ++i) {
      if (of_cell[i] == 1) ++alone[classes_[i]];
      most = {std::max(most.first, alone[classes_[i]] / of_class[classes_[i]]),
              std::max(most.second, of_cell[i] / of_class[classes_[i]])};
    }
    return most;
  }

  // If `taken` leaves much of a class alone, those sources join their `groups`, but no two parts of
  // `taken` become one.
  Partition of_lone_sources(const Partition& groups, const Partition& taken) const {
    std::vector<std::uint32_t> sizes(taken.size());
    for (const std::uint32_t part : taken) ++sizes[part];
    Partition leader = groups;
    for (std::uint32_t i = 0; i < groups.size(); ++i) {
      if (sizes[taken[i]] > 1 && sizes[taken[leader[groups[i]]]] == 1) leader[groups[i]] = i;
    }
    const bool has_many = lopsidedness(taken).first > kMostOfClass;
    return partition_by(groups.size(), [&](std::uint32_t i) {
      return has_many && sizes[taken[i]] == 1 ? leader[groups[i]] : i;
    });
  }

  // Those that would flatter a test most come first.
  std::vector<Confirmed> coarsest_of(std::vector<Confirmed> standing) const {
    std::erase_if(standing, [](const Confirmed& one) { return one.is_setting; });
    // A word that most of a class shares or lacks tells how files were named, not what they show.
    const auto is_mere_word = [this](const Confirmed& one) {
      const auto [alone, largest] = lopsidedness(one.groups);
      return one.is_word && std::max(alone, largest) > kMostOfClass;
    };
    if (!std::ranges::all_of(standing, is_mere_word)) std::erase_if(standing, is_mere_word);
    std::vector<Confirmed> coarsest;
    for (const Confirmed& one : standing) {
      const auto holds = [&](const Confirmed& other) { return one.is_finer_than(other); };
      if (std::ranges::any_of(standing, holds)) continue;
      coarsest.push_back(one);
      coarsest.back().recognised = recognised_without(one.groups);
    }
    std::ranges::stable_sort(coarsest, {}, [](const Confirmed& one) {
      return std::pair(one.recognised, -one.correlation);
    });
    return coarsest;
  }

  // How many of some sources have the class of the most similar source outside of their group.
  double recognised_without(const Partition& groups) const {
    double right = 0;
    for (std::size_t i = 0; i < groups.size(); i += 1 + groups.size() / kProbedSources) {
      std::pair nearest(std::numeric_limits<float>::max(), false);
      for (std::size_t k = 0; k < groups.size(); ++k) {
        if (groups[k] == groups[i]) continue;
        nearest = std::min(nearest, {squared_distance(appearances_[i], appearances_[k]),
                                     classes_[k] == classes_[i]});
      }
      right += nearest.second ? 1 : 0;
    }
    return right;
  }

  const NamedSources& sources_;
  const Partition& classes_;
  const std::span<const Appearance> appearances_;
  std::vector<Confirmed> confirmed_;
};

}  // namespace

HiddenGroups find_hidden_groups(const NamedSources& sources,
                                std::span<const Appearance> appearances, const Partition& copies,
                                const Partition& known) {
  return GroupFinder(sources, appearances, copies).run(known);
}

}  // namespace frag
