// SPDX-License-Identifier: Apache-2.0
#include "libfrag/dataset/split/assign.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <numeric>
#include <tuple>

#include "libfrag/base/digest.h"
#include "libfrag/base/error.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/recipe/recipe.h"
#include "libfrag/dataset/split/balance.h"

namespace frag {
namespace {

// All groups, by name.
std::vector<SplitGroup> groups_of(std::span<const SplitItem> items) {
  std::map<std::string_view, SplitGroup> groups;
  for (const SplitItem& item : items) {
    SplitGroup& group = groups[item.group];
    group.fragments[item.class_number] += item.fragments;
    if (!item.split) continue;
    if (group.split.value_or(*item.split) != *item.split)
      throw Error(Errc::bad_input,
                  "group \"" + item.group +
                      "\" is assigned to two splits; give all of its images the same split");
    group.split = item.split;
  }
  std::vector<SplitGroup> list;
  for (auto& [name, group] : groups) {
    group.name = name;
    list.push_back(std::move(group));
  }
  return list;
}

void require_enough(std::span<const SplitGroup> groups, std::span<const SplitShare> splits) {
  const bool all_settled =
      std::all_of(groups.begin(), groups.end(), [](const SplitGroup& g) { return !!g.split; });
  const bool folds = splits.front().name.starts_with("fold");
  if (groups.size() >= (folds ? splits.size() : std::min<std::size_t>(splits.size(), 2)) ||
      all_settled)
    return;
  std::vector<std::string> names;
  for (const SplitShare& split : splits) names.push_back(split.name);
  const std::string fewer = groups.size() < 2
                                ? "<split train> (everything in one split)"_spelled
                                : "<split> \""_spelled + std::to_string(groups.size()) + " folds\"";
  throw Error(
      Errc::bad_input,
      count_of(groups.size(), "specimen") + " for " + std::to_string(splits.size()) + " splits (" +
          join(names, ", ") +
          "), and every split needs at least one (a specimen is one image, or all images with "
          "the same name from <group> or a table); add images, or ask for fewer "
          "splits, for example "_spelled +
          fewer);
}

// A group as Splitter::v1 sees it.
struct Group {
  std::string name;
  std::uint64_t key = 0;
  std::uint64_t fragments = 0;
  std::optional<std::uint32_t> split;
};

// One class: the groups in which it is the most frequent class, and the number of groups that have
// any of it.
struct Stratum {
  std::vector<Group> groups;
  std::size_t having = 0;
};
using Strata = std::map<std::uint32_t, Stratum>;  // by class

Strata groups_by_class(std::span<const SplitGroup> groups, std::uint64_t seed) {
  Strata strata;
  for (const SplitGroup& all : groups) {
    const auto most =
        std::max_element(all.fragments.begin(), all.fragments.end(),
                         [](const auto& a, const auto& b) { return a.second < b.second; });
    Group group{all.name,
                sha256_word("libfrag/split/1|seed=" + std::to_string(seed) + "|group=" + all.name),
                0, all.split};
    for (const auto& [number, count] : all.fragments) {
      group.fragments += count;
      ++strata[number].having;
    }
    strata[most->first].groups.push_back(group);
  }
  return strata;
}

// If a class dominates too few groups but occurs in enough others, its groups are divided together
// with those of the class that dominates most groups.
void merge_minorities(Strata& strata, std::size_t splits) {
  const auto largest = std::max_element(
      strata.begin(), strata.end(),
      [](const auto& a, const auto& b) { return a.second.groups.size() < b.second.groups.size(); });
  for (auto entry = strata.begin(); entry != strata.end(); ++entry) {
    Stratum& stratum = entry->second;
    if (entry == largest || stratum.groups.size() >= splits || stratum.having < splits) continue;
    auto& taken = largest->second.groups;
    taken.insert(taken.end(), stratum.groups.begin(), stratum.groups.end());
    stratum.groups.clear();
  }
}

// Groups with a settled split first, then the others in keyed order.
void put_in_order(std::vector<Group>& groups) {
  std::sort(groups.begin(), groups.end(), [](const Group& a, const Group& b) {
    const bool a_open = !a.split, b_open = !b.split;
    return std::tie(a_open, a.key, a.name) < std::tie(b_open, b.key, b.name);
  });
}

// Assigns a split to each group of one class.
std::vector<std::uint32_t> fill_splits(const std::vector<Group>& groups,
                                       std::span<const SplitShare> splits) {
  double total = 0;
  for (const Group& group : groups) total += static_cast<double>(group.fragments);
  std::vector<double> missing;  // fragments missing to each share
  for (const SplitShare& split : splits) missing.push_back(split.share * total);
  std::vector<bool> empty(splits.size(), true);
  std::size_t empty_splits = splits.size();

  std::vector<std::uint32_t> chosen;
  for (std::size_t i = 0; i < groups.size(); ++i) {
    // Once only as many groups are left as there are empty splits, each empty split gets one.
    const bool only_empty = groups.size() - i <= empty_splits;
    std::size_t best = groups[i].split.value_or(static_cast<std::uint32_t>(splits.size()));
    for (std::size_t split = 0; split < splits.size() && !groups[i].split; ++split) {
      if (only_empty && !empty[split]) continue;
      if (best == splits.size() || missing[split] > missing[best]) best = split;
    }
    if (empty[best]) --empty_splits;
    empty[best] = false;
    missing[best] -= static_cast<double>(groups[i].fragments);
    chosen.push_back(static_cast<std::uint32_t>(best));
  }
  return chosen;
}

// The split of every group, by name, as Splitter::v1 assigns it.
std::map<std::string, std::uint32_t> split_by_class(std::span<const SplitGroup> all,
                                                    std::span<const SplitShare> splits,
                                                    std::uint64_t seed) {
  std::map<std::string, std::uint32_t> split_of;
  Strata strata = groups_by_class(all, seed);
  merge_minorities(strata, splits.size());
  for (auto& [number, stratum] : strata) {
    std::vector<Group>& groups = stratum.groups;
    put_in_order(groups);
    const auto chosen = fill_splits(groups, splits);
    for (std::size_t i = 0; i < groups.size(); ++i) split_of[groups[i].name] = chosen[i];
  }
  return split_of;
}

std::map<std::string, std::uint32_t> split_by_shares(std::span<const SplitGroup> groups,
                                                     std::span<const SplitShare> splits,
                                                     std::uint64_t seed, Splitter splitter) {
  std::vector<double> shares;
  for (const SplitShare& split : splits) shares.push_back(split.share);
  // Two groups for train, val and test: a test matters more than a validation.
  if (groups.size() < splits.size() && splits.size() == 3) {
    shares[0] += shares[1];
    shares[1] = 0;
  }
  const bool has_default_shares = std::ranges::equal(splits, parse_split(Recipe().split), {},
                                                     &SplitShare::share, &SplitShare::share);
  const std::vector<std::uint32_t> chosen =
      balance_groups(groups, shares, seed,
                     {.first_needs_all = splitter >= Splitter::v3 && splits.front().name == "train",
                      .last_is_test = splitter >= Splitter::v4 && has_default_shares});
  std::map<std::string, std::uint32_t> split_of;
  for (std::size_t i = 0; i < groups.size(); ++i) split_of[groups[i].name] = chosen[i];
  return split_of;
}

constexpr const char* kSplits[] = {"train", "val", "test"};

[[noreturn]] void refuse_split(std::string_view text) {
  throw Error(Errc::usage,
              "split \"" + std::string(text) +
                  "\": write train/val/test shares as in 70/15/15, train/test as in 80/20, one "
                  "split alone as in train or test, or folds as in \"5 folds\"");
}

// The numbers between the slashes; empty if anything else is in `text`.
std::vector<double> shares_of(std::string_view text) {
  std::vector<double> shares;
  for (const std::string& part : split_text(text, '/')) {
    const auto share = parse_number(part);
    if (!share || *share < 0) return {};
    shares.push_back(*share);
  }
  return shares;
}

}  // namespace

std::vector<SplitShare> parse_split(std::string_view text) {
  static constexpr std::string_view kFolds = " folds";
  if (text.size() > kFolds.size() && text.substr(text.size() - kFolds.size()) == kFolds) {
    const auto k = parse_integer(text.substr(0, text.size() - kFolds.size()));
    if (!k) refuse_split(text);
    return make_folds(*k);
  }
  for (const char* split : kSplits) {
    if (text == split) return {{split, 1}};
  }
  const std::vector<double> shares = shares_of(text);
  if (shares.empty() || shares.size() > 3) refuse_split(text);
  const double sum = std::accumulate(shares.begin(), shares.end(), 0.0);
  std::vector<SplitShare> splits;
  for (std::size_t i = 0; i < shares.size(); ++i) {
    const char* name = kSplits[shares.size() == 2 && i == 1 ? 2 : i];
    if (shares[i] > 0) splits.push_back({name, shares[i] / sum});
  }
  if (splits.empty()) refuse_split(text);
  return splits;
}

std::string note_on_shares(std::string_view text) {
  const std::vector<double> shares = shares_of(text);
  const double sum = std::accumulate(shares.begin(), shares.end(), 0.0);
  // 2/1 and 7/2/1 are ratios; 33/33/33 is close enough to 100.
  if (shares.size() < 2 || sum < 50 || (sum >= 99 && sum <= 101)) return {};
  std::vector<std::string> parts;
  for (const double share : shares) parts.push_back(format_fixed(share * 100 / sum, 1));
  return "the shares " + std::string(text) + " sum to " + format_fixed(sum, 0) +
         ", so they count as " + join(parts, "/") + " percent";
}

std::string shares_text(std::span<const std::uint64_t> counts) {
  const double sum = std::accumulate(counts.begin(), counts.end(), 0.0);
  std::vector<std::string> parts;
  for (const std::uint64_t count : counts)
    parts.push_back(format_fixed(sum > 0 ? 100 * static_cast<double>(count) / sum : 0, 1));
  return join(parts, "/");
}

std::string note_on_splits(std::span<const SplitShare> splits,
                           std::span<const std::uint64_t> fragments) {
  const double sum = std::accumulate(fragments.begin(), fragments.end(), 0.0);
  std::vector<std::string> names, asked;
  bool off = false;
  std::string empty;
  for (std::size_t i = 0; i < splits.size(); ++i) {
    names.push_back(splits[i].name);
    asked.push_back(format_fixed(splits[i].share * 100, 1));
    if (fragments[i] == 0)
      empty = "there is no split " + splits[i].name + ", because there are too few specimens; ";
    off = off || std::abs(static_cast<double>(fragments[i]) / std::max(sum, 1.0) -
                          splits[i].share) >= 0.02;
  }
  if (!off) return {};
  return empty + join(names, "/") + " have " + shares_text(fragments) +
         " % of the fragments, not " + join(asked, "/") +
         " % as requested, because each specimen goes into one split as a whole";
}

std::vector<SplitShare> make_folds(std::int64_t k) {
  if (k < 2 || k > 100)
    throw Error(Errc::usage,
                std::to_string(k) + " folds; the number of folds must be between 2 and 100");
  std::vector<SplitShare> splits;
  for (std::int64_t i = 0; i < k; ++i)
    splits.push_back({"fold" + std::to_string(i), 1.0 / static_cast<double>(k)});
  return splits;
}

void require_possible(std::span<const SplitItem> items, std::span<const SplitShare> splits) {
  require_enough(groups_of(items), splits);
}

std::vector<std::uint32_t> choose_splits(std::span<const SplitItem> items,
                                         std::span<const SplitShare> splits, std::uint64_t seed,
                                         Splitter splitter) {
  const std::vector<SplitGroup> groups = groups_of(items);
  require_enough(groups, splits);
  const auto split_of = splitter == Splitter::v1 ? split_by_class(groups, splits, seed)
                                                 : split_by_shares(groups, splits, seed, splitter);
  std::vector<std::uint32_t> result;
  result.reserve(items.size());
  for (const SplitItem& item : items) result.push_back(split_of.at(item.group));
  return result;
}

}  // namespace frag
