// SPDX-License-Identifier: Apache-2.0
//
// Divides sources into splits: whole groups only, stratified by class, seeded. Pure functions;
// thread-safe.
//
// The law of Splitter::v2:
//   1. Every split gets a group of every class if the groups allow it. All classes of a group
//      count. A class with fewer groups than splits is in as many splits as it has groups.
//   2. Among such splits, the shares of the fragments come as near to the requested ones as whole
//      groups allow, within each class and in total. Up to about 10 groups, all ways are tried;
//      with more, no move of one group and no swap of two brings the shares nearer (balance.h).
//      That search is bounded, which matters only with hundreds of groups.
//   3. Among equally good splits, the seed decides. The order of the sources has no effect.
// For example, groups of 6, 6, 3 and 3 fragments give 66.7/16.7/16.7 for the shares 70/15/15.
//
// Splitter::v3 is for sources with masks. Its items are the classes in a mask with their pixels,
// and before rule 1, train gets a group of every class.
//
// Splitter::v4 is for the default shares, and for groups of several sources. It is v3, with or
// without masks. The default shares have one more rule between 1 and 2: the test gets three groups
// of each class that has ten, since a verdict needs that many.
//
// Splitter::v1 assigns a group to the class of most of its fragments (the lowest number on a tie).
// Within a class the groups are taken in an order keyed by (seed, group name), and each goes into
// the split that is furthest below its share of the class's fragments. Classes that dominate fewer
// groups than there are splits, but occur in enough, are divided together with the commonest class.
//
// With all, groups whose split is settled (by a table, or because they were there before images
// were added) keep it and count towards its share.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "libfrag/dataset/split/splitter.h"

namespace frag {

struct SplitShare {
  std::string name;  // "train", "val", "test", "fold0", ...
  double share = 0;  // of the fragments, above 0; the shares of all splits sum to 1
};

// "70/15/15" -> train, val, test; "80/20" -> train, test; "5 folds" -> make_folds(5); "train",
// "val" or "test" -> that split alone; a single number -> train alone (complete_split() makes two
// of it for new splits). Shares are numbers in any unit; a split with share 0 is left out.
// Errc::usage quotes the text.
std::vector<SplitShare> parse_split(std::string_view text);

// A note for the user if shares look like percentages but do not sum to 100; otherwise "".
std::string note_on_shares(std::string_view text);

// "66.7/16.7/16.7": the shares of `counts`, in percent.
std::string shares_text(std::span<const std::uint64_t> counts);
// A note for the user if the fragments of any split, in the order of `splits`, are two percentage
// points or more off its share; otherwise "".
std::string note_on_splits(std::span<const SplitShare> splits,
                           std::span<const std::uint64_t> fragments);

// k equal splits fold0 ... fold{k-1}, k in [2, 100].
std::vector<SplitShare> make_folds(std::int64_t k);

// What the split needs to know about a source.
struct SplitItem {
  std::string group;
  std::uint32_t class_number = 0;
  std::uint64_t fragments = 0;
  std::optional<std::uint32_t> split{};  // the group's split if it is already settled
};

// Errc::bad_input if there are too few groups (the message suggests a split that works), or if
// items of one group are settled in different splits. Folds need one group each. Otherwise two
// groups are enough: with two groups for train, val and test, there is no val. Settled groups alone
// are never too few.
void require_possible(std::span<const SplitItem> items, std::span<const SplitShare> splits);

// The index of every item's split. Errors as require_possible().
std::vector<std::uint32_t> choose_splits(std::span<const SplitItem> items,
                                         std::span<const SplitShare> splits, std::uint64_t seed,
                                         Splitter splitter = Splitter::v2);

}  // namespace frag
