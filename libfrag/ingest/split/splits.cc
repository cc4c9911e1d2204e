// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/split/splits.h"

#include <algorithm>
#include <map>
#include <set>

#include "libfrag/base/error.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/group_numbers.h"
#include "libfrag/dataset/split/balance.h"

namespace frag {
namespace {

// Exactly the stated splits, with equal shares, which have no effect.
std::vector<SplitShare> stated_splits(std::span<const std::optional<std::string>> stated) {
  std::set<std::string> names;
  for (const auto& name : stated) names.insert(*name);
  std::vector<SplitShare> splits;
  for (const std::string& name : names)
    splits.push_back({name, 1.0 / static_cast<double>(names.size())});
  return splits;
}

std::uint32_t number_of_split(const std::vector<SplitShare>& splits, const std::string& name,
                              const Source& source) {
  std::vector<std::string> names;
  for (const SplitShare& split : splits) {
    if (split.name == name) return static_cast<std::uint32_t>(names.size());
    names.push_back(split.name);
  }
  throw Error(Errc::bad_input,
              "source " + source.name + " is assigned to split \"" + name +
                  "\", but the splits are " + join(names, ", ") +
                  "; state the split of every image, or only splits from this list");
}

bool has_default_shares(const Recipe& recipe) {
  return recipe.split == Recipe().split;
}

// Whether the test has just the groups that Splitter::v4 owes to a class.
bool has_least_test(const Catalog& catalog) {
  const SourceTable& sources = catalog.sources();
  std::map<std::uint32_t, std::set<std::string_view>> all, tested;  // by class
  for (std::uint32_t i = 0; i < sources.size(); ++i) {
    for (const ClassRun& run : catalog.has_masks() ? catalog.mask_runs(i) : catalog.runs(i)) {
      if (run.count == 0) continue;
      all[run.class_number].insert(sources.group(i));
      if (sources.split(i) == "test") tested[run.class_number].insert(sources.group(i));
    }
  }
  return std::ranges::any_of(tested, [&](const auto& one) {
    return std::ssize(one.second) == kTestedGroups && std::ssize(all[one.first]) >= kGroupsToTest;
  });
}

}  // namespace

Splitter splitter_for(const Tables& tables) {
  if (has_default_shares(tables.recipe) || !first_sources_of_groups(tables.sources).empty())
    return Splitter::v4;
  const bool divides = parse_split(tables.recipe.split).size() > 1;
  return divides && !tables.mask_classes.empty() ? Splitter::v3 : Splitter::v2;
}

void assign_splits(Tables& tables, const std::vector<SplitShare>& wanted, std::uint64_t seed,
                   std::span<const std::optional<std::string>> stated) {
  const bool all_stated = !stated.empty() && std::all_of(stated.begin(), stated.end(),
                                                         [](const auto& name) { return !!name; });
  const std::vector<SplitShare> splits = all_stated ? stated_splits(stated) : wanted;
  std::vector<SplitItem> items;
  std::vector<std::size_t> first_item;  // by source
  for (std::size_t i = 0; i < tables.sources.size(); ++i) {
    const Source source = tables.sources[i];
    SplitItem item{source.group, source.class_number, source.fragments, std::nullopt};
    if (!stated.empty() && stated[i]) item.split = number_of_split(splits, *stated[i], source);
    first_item.push_back(items.size());
    if (tables.splitter >= Splitter::v3 && source.mask && !source.mask->classes.empty()) {
      for (const MaskClass& one : source.mask->classes) {
        item.class_number = static_cast<std::uint32_t>(
            std::ranges::find(tables.mask_classes, one.name) - tables.mask_classes.begin());
        item.fragments = one.pixels;
        items.push_back(item);
      }
    } else if (source.kept.empty()) {
      items.push_back(item);
    } else {
      for (const KeptClass& kept : source.kept) {
        item.class_number = kept.class_number;
        item.fragments = kept.count;
        items.push_back(item);
      }
    }
  }
  const auto chosen = choose_splits(items, splits, seed, tables.splitter);
  for (std::size_t i = 0; i < first_item.size(); ++i)
    tables.sources.set_split(i, splits[chosen[first_item[i]]].name);
}

std::string note_on_splits(const Catalog& catalog) {
  const std::vector<SplitShare> splits = parse_split(catalog.recipe().split);
  std::vector<std::uint64_t> fragments(splits.size(), 0);
  for (std::uint32_t i = 0; i < catalog.sources().size(); ++i) {
    const auto split = std::find_if(splits.begin(), splits.end(), [&](const SplitShare& one) {
      return one.name == catalog.sources().split(i);
    });
    if (split == splits.end()) return {};  // the labels state the splits
    for (const ClassRun& run : catalog.runs(i)) fragments[split - splits.begin()] += run.count;
  }
  std::string note = note_on_splits(splits, fragments);
  // A test that has grown to its three groups is as intended.
  const bool has_grown = static_cast<double>(fragments.back()) >
                         splits.back().share * static_cast<double>(catalog.kept());
  if (note.empty() ||
      (has_default_shares(catalog.recipe()) && has_grown && has_least_test(catalog)))
    return {};
  return note;
}

}  // namespace frag
