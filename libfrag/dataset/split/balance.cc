// SPDX-License-Identifier: Apache-2.0
#include "libfrag/dataset/split/balance.h"

#include <algorithm>
#include <bit>
#include <cmath>
#include <tuple>
#include <utility>

#include "libfrag/base/digest.h"
#include "libfrag/base/random.h"

namespace frag {
namespace {

// Shares are integers in units of 2^-30, so a squared difference is below 2^62.
constexpr int kShareBits = 30;
__extension__ using Cost = __int128;
// A split without a class costs more than all differences between shares together.
constexpr Cost kMissing = Cost{1} << 90;
// So does each group that the test is short of, but less than that.
constexpr Cost kShort = Cost{1} << 78;

// The search is repeated up to kStarts times, as long as it has done less than kMostWork. Work is
// the number of shares of a class in a split that were computed: a million takes milliseconds.
constexpr int kStarts = 16;
constexpr std::uint64_t kMostWork = std::uint64_t{1} << 20;
// All ways to split the groups are tried if there are at most this many: 10 groups, 3 splits.
constexpr double kMostWays = 100'000;

// A group's share of the fragments of a class, or of all fragments.
struct Portion {
  std::size_t row = 0;  // position of the class; the last row stands for all classes together
  std::int64_t share = 0;
};

struct Problem {
  std::vector<std::int64_t> wanted;            // share of each split
  std::size_t rows = 0;                        // classes, and one
  std::vector<std::vector<Portion>> portions;  // by group
  std::vector<std::uint64_t> keys;             // by group
  std::vector<std::size_t> open;               // groups without a settled split
  std::vector<std::int64_t> tested;            // by row: the groups that the last split needs
  bool first_needs_all = false;
};

// One assignment of all groups, and its cost.
class Balance {
 public:
  explicit Balance(const Problem& problem)
      : groups_(problem.portions),
        rows_(problem.rows),
        wanted_(problem.wanted),
        tested_(problem.tested),
        weight_of_first_(problem.first_needs_all ? rows_ * wanted_.size() : 1),
        cells_(rows_ * wanted_.size()),
        split_of_(groups_.size()) {}

  void put(std::size_t group, std::uint32_t split) {
    cost_ += change(group, split, 1);
    split_of_[group] = split;
  }

  // Puts the group where it brings the shares nearest, whether or not a split lacks a class.
  void put_in_nearest(std::size_t group) {
    std::uint32_t best = 0;
    Cost least = 0;
    for (std::uint32_t split = 0; split < wanted_.size(); ++split) {
      const Cost cost = cost_of(group, split, 1, 0);
      if (split == 0 || cost < least) std::tie(best, least) = std::pair(split, cost);
    }
    put(group, best);
  }

  // Moves and swaps the groups in `open` until that helps no more, or until `most_work` is done.
  void improve(std::span<const std::size_t> open, std::uint64_t most_work) {
    for (bool better = true; better;) {
      better = false;
      for (const std::size_t group : open) {
        if (work_ >= most_work) return;
        better = move_to_best(group) || better;
      }
      // Neighbours first, so that the limit leaves every group some partners.
      for (std::size_t apart = 1; apart < open.size() && !better; ++apart) {
        for (std::size_t i = 0; i + apart < open.size(); ++i) {
          if (work_ >= most_work) return;
          better = swap(open[i], open[i + apart]) || better;
        }
      }
    }
  }

  // Takes the best of all ways to split the groups in `open`, which are all in split 0. Nothing can
  // be moved afterwards.
  void try_all(std::span<const std::size_t> open) {
    Cost least = cost_;
    std::vector<std::uint32_t> best = split_of_;
    // Counts in base "number of splits"; open[0] is the lowest digit.
    for (std::size_t digit = 0; digit < open.size();) {
      const std::uint32_t next = split_of_[open[digit]] + 1;
      const bool carries = next == wanted_.size();
      cost_ += move(open[digit], carries ? 0 : next);
      digit = carries ? digit + 1 : 0;
      if (carries || cost_ >= least) continue;
      least = cost_;
      best = split_of_;
    }
    cost_ = least;
    split_of_ = std::move(best);
  }

  Cost cost() const { return cost_; }
  std::uint64_t work() const { return work_; }
  const std::vector<std::uint32_t>& splits() const { return split_of_; }

 private:
  struct Cell {  // a class in a split
    std::int64_t groups = 0, share = 0;
  };

  Cell& cell(std::size_t row, std::uint32_t split) { return cells_[split * rows_ + row]; }

  // How the cost changes if the group is added to (sign 1) or taken from (sign -1) the split.
  Cost cost_of(std::size_t group, std::uint32_t split, int sign, Cost missing = kMissing) {
    const bool counts_groups = missing > 0 && split + 1 == wanted_.size();
    if (split == 0) missing *= weight_of_first_;
    Cost cost = 0;
    for (const Portion& portion : groups_[group]) {
      const Cell& at = cell(portion.row, split);
      const std::int64_t before = at.share - wanted_[split], after = before + sign * portion.share;
      cost += after * after - before * before;
      if (at.groups == 0) cost -= missing;
      if (at.groups + sign == 0) cost += missing;
      if (counts_groups && std::max(at.groups, at.groups + sign) <= tested_[portion.row])
        cost -= sign * kShort;
    }
    work_ += groups_[group].size();
    return cost;
  }

  Cost change(std::size_t group, std::uint32_t split, int sign) {
    const Cost cost = cost_of(group, split, sign);
    for (const Portion& portion : groups_[group]) {
      Cell& at = cell(portion.row, split);
      at.groups += sign;
      at.share += sign * portion.share;
    }
    return cost;
  }

  Cost move(std::size_t group, std::uint32_t split) {
    const Cost cost = change(group, split_of_[group], -1) + change(group, split, 1);
    split_of_[group] = split;
    return cost;
  }

  bool move_to_best(std::size_t group) {
    const std::uint32_t from = split_of_[group];
    const Cost leaving = cost_of(group, from, -1);
    std::uint32_t best = from;
    Cost least = 0;
    for (std::uint32_t split = 0; split < wanted_.size(); ++split) {
      if (split == from) continue;
      const Cost cost = leaving + cost_of(group, split, 1);
      if (cost < least) std::tie(best, least) = std::pair(split, cost);
    }
    if (best != from) cost_ += move(group, best);
    return best != from;
  }

  bool swap(std::size_t one, std::size_t other) {
    ++work_;
    const std::uint32_t here = split_of_[one], there = split_of_[other];
    if (here == there) return false;
    const Cost cost = move(one, there) + move(other, here);
    if (cost < 0) {
      cost_ += cost;
      return true;
    }
    move(one, here);
    move(other, there);
    return false;
  }

  const std::vector<std::vector<Portion>>& groups_;
  const std::size_t rows_;
  const std::span<const std::int64_t> wanted_, tested_;
  const std::size_t weight_of_first_;  // of a class that the first split lacks
  std::vector<Cell> cells_;            // by split, then row
  std::vector<std::uint32_t> split_of_;
  Cost cost_ = 0;
  std::uint64_t work_ = 0;
};

struct ClassSize {
  std::size_t row = 0;
  std::uint64_t fragments = 0;
  std::int64_t groups = 0;
};

std::map<std::uint32_t, ClassSize> sizes_of(std::span<const SplitGroup> groups) {
  std::map<std::uint32_t, ClassSize> sizes;  // by class number
  for (const SplitGroup& group : groups) {
    for (const auto& [number, fragments] : group.fragments) {
      if (fragments == 0) continue;
      sizes[number].fragments += fragments;
      ++sizes[number].groups;
    }
  }
  std::size_t row = 0;
  for (auto& [number, size] : sizes) size.row = row++;
  return sizes;
}

std::int64_t share_of_all(std::uint64_t part, std::uint64_t all) {
  return all == 0 ? 0 : static_cast<std::int64_t>((static_cast<Cost>(part) << kShareBits) / all);
}

Problem describe(std::span<const SplitGroup> groups, std::span<const double> shares,
                 std::uint64_t seed, SplitNeeds needs) {
  const std::map<std::uint32_t, ClassSize> sizes = sizes_of(groups);
  std::uint64_t all = 0;
  for (const auto& [number, size] : sizes) all += size.fragments;

  Problem problem;
  for (const double share : shares)
    problem.wanted.push_back(std::llround(std::ldexp(share, kShareBits)));
  problem.rows = sizes.size() + 1;
  problem.first_needs_all = needs.first_needs_all;
  problem.tested.resize(problem.rows);
  for (const auto& [number, size] : sizes) {
    if (needs.last_is_test && size.groups >= kGroupsToTest)
      problem.tested[size.row] = kTestedGroups;
  }
  for (const SplitGroup& group : groups) {
    if (!group.split) problem.open.push_back(problem.portions.size());
    std::vector<Portion>& portions = problem.portions.emplace_back();
    std::uint64_t sum = 0;
    for (const auto& [number, fragments] : group.fragments) {
      if (fragments == 0) continue;
      const ClassSize& size = sizes.at(number);
      portions.push_back({size.row, share_of_all(fragments, size.fragments)});
      sum += fragments;
    }
    portions.push_back({sizes.size(), share_of_all(sum, all)});
    problem.keys.push_back(
        sha256_word("libfrag/split/2|seed=" + std::to_string(seed) + "|group=" + group.name));
  }
  return problem;
}

// The open groups, smallest first; sizes within a factor of two are in an order that depends on the
// seed and on `start`.
std::vector<std::size_t> order_of(const Problem& problem, std::uint64_t start) {
  std::vector<std::tuple<int, std::uint64_t, std::size_t>> order;
  for (const std::size_t group : problem.open) {
    std::int64_t largest = 0;
    for (const Portion& portion : problem.portions[group])
      largest = std::max(largest, portion.share);
    const int size = static_cast<int>(std::bit_width(static_cast<std::uint64_t>(largest)));
    order.emplace_back(size, mix64(problem.keys[group] + start), group);
  }
  std::sort(order.begin(), order.end());
  std::vector<std::size_t> groups;
  for (const auto& entry : order) groups.push_back(std::get<2>(entry));
  return groups;
}

}  // namespace

std::vector<std::uint32_t> balance_groups(std::span<const SplitGroup> groups,
                                          std::span<const double> shares, std::uint64_t seed,
                                          SplitNeeds needs) {
  if (shares.size() == 1) return std::vector<std::uint32_t>(groups.size(), 0);
  const Problem problem = describe(groups, shares, seed, needs);
  Balance settled(problem);
  for (std::size_t i = 0; i < groups.size(); ++i) {
    if (groups[i].split) settled.put(i, *groups[i].split);
  }
  const auto splits = static_cast<double>(shares.size());
  if (std::pow(splits, static_cast<double>(problem.open.size())) <= kMostWays) {
    const std::vector<std::size_t> order = order_of(problem, 0);
    for (const std::size_t group : order) settled.put(group, 0);
    settled.try_all(order);
    return settled.splits();
  }
  std::optional<Balance> best;
  std::uint64_t work = 0;
  for (std::uint64_t start = 0; start < kStarts && work < kMostWork; ++start) {
    Balance balance = settled;
    const std::vector<std::size_t> order = order_of(problem, start);
    // Large groups first, so that the small ones can make up for them. Then small groups first, so
    // that they fill the splits that lack a class.
    for (auto group = order.rbegin(); group != order.rend(); ++group)
      balance.put_in_nearest(*group);
    balance.improve(order, kMostWork + 4 * balance.work());
    work += balance.work();
    if (!best || balance.cost() < best->cost()) best.emplace(std::move(balance));
  }
  return best->splits();
}

}  // namespace frag
