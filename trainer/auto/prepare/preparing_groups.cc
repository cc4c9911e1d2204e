// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/prepare/preparing_groups.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/ingest/groups/group_table.h"
#include "libfrag/ingest/groups/source_groups.h"
#include "libfrag/ingest/read/old_sources.h"
#include "trainer/auto/plan/choices.h"

namespace frag::trainer {
namespace {

using SourceNames = std::vector<std::string>;  // a text per source

// `what` the pairs are, in the plural. Returns whether it has warned.
bool warn_of_splits(const SourceTable& sources, const std::vector<SourcePair>& pairs,
                    const std::string& what, SourceGroups& groups) {
  const auto described = [&](std::uint32_t i) {
    return std::string(sources.name(i)) + " in " + in_quotes(sources.split(i));
  };
  for (const auto& [one, other] : pairs) {
    if (sources.split(one) == sources.split(other)) continue;
    groups.warnings.emplace_back(
        "the dataset has " + what + " in different splits, for example " + described(one) +
        " and " + described(other) +
        "; they count as one specimen here, but a test on any of its splits may "
        "promise too much");
    return true;
  }
  return false;
}

Choice choice_of_copies(const SourceTable& sources, const SourceGroups& groups) {
  std::string compared =
      groups.sought == Sought::overlaps
          ? "the search also covers mirrored, resized, rotated and overlapping ones"
      : groups.sought == Sought::turned_copies
          ? "the search also covers mirrored, resized and rotated ones"
          : "the search also covers mirrored and resized ones, and quarter turns";
  if (sources.size() > kMostCompared) compared = "only equal pixels count";
  std::vector<SourcePair> pairs = groups.copies;
  pairs.insert(pairs.end(), groups.overlaps.begin(), groups.overlaps.end());
  if (pairs.empty()) return {"copies", "none", compared};
  std::set<std::uint32_t> involved;
  for (const auto& [one, other] : pairs) involved.insert({one, other});
  return {"copies", count_of(involved.size(), "image") + " kept with their copies",
          "for example " + std::string(sources.name(pairs.front().first)) + " and " +
              std::string(sources.name(pairs.front().second)) + "; " + compared};
}

// From 0, in the order of their first sources.
std::vector<std::uint32_t> numbers_of(const SourceNames& groups) {
  std::map<std::string, std::uint32_t> number_of;
  std::vector<std::uint32_t> numbers;
  for (const std::string& name : groups)
    numbers.push_back(number_of.emplace(name, number_of.size()).first->second);
  return numbers;
}

}  // namespace

SourceGroups find_groups_of_dataset(const DatasetFolder& folder, const DataRequest& request) {
  Tables tables = folder.read_tables();
  // Found groups bear a file's name. They stay in one fold, but the table says what is classified.
  const bool has_own_items = request.keeps_groups && !request.groups.empty();
  std::set<std::string> files;
  SourceNames stored;
  for (const Source& source : tables.sources) {
    files.insert(file_of_source(source.name));
    stored.push_back(source.group);
  }
  for (std::size_t i = 0; i < stored.size() && has_own_items; ++i) {
    if (files.contains(stored[i]))
      tables.sources.set_group(i, file_of_source(tables.sources[i].name));
  }
  std::vector<bool> listed;
  if (!request.groups.empty()) listed = GroupTable(request.groups).apply(tables);
  Comparison comparison(folder.path(), &folder);
  SourceGroups groups =
      find_groups(tables, {}, {.listed = listed, .independent = request.independent}, comparison);
  groups.united = unite_groups(groups.united, pairs_of(partition_of(stored)));
  if (!warn_of_splits(tables.sources, groups.copies, "copies", groups))
    warn_of_splits(tables.sources, pairs_of(groups.hidden.groups), "images of one specimen",
                   groups);
  return groups;
}

void take_groups(const SourceGroups& groups, PreparedData& data) {
  const SourceTable& sources = data.folder->catalog().sources();
  data.own_groups = groups.given;
  data.stated_groups = groups.given_join;
  data.searched_groups = groups.sought != Sought::copies;
  data.unknown_specimens = groups.are_unknown;
  data.copies = groups.copies;
  data.groups = numbers_of(groups.united);
  for (std::size_t i = 0; i < sources.size(); ++i) {
    if (data.groups[i] == data.group_names.size()) data.group_names.push_back(groups.united[i]);
  }
  data.image_groups = numbers_of(groups.with_copies);
  if (data.image_groups == data.groups) data.image_groups.clear();

  tell_choice({"groups", count_of(data.group_names.size(), "specimen"), groups.explanation()});
  tell_choice(choice_of_copies(sources, groups));
  std::ranges::for_each(groups.notes, tell_note);
  std::ranges::for_each(groups.warnings, tell_warning);
}

void write_groups(const std::filesystem::path& file, const DataRequest& request,
                  const SourceGroups& groups, const SourceTable& sources) {
  SourceNames stored;
  for (std::size_t i = 0; i < sources.size(); ++i) stored.emplace_back(sources.group(i));
  if (partition_of(stored) != partition_of(groups.given) || !request.groups.empty()) {
    write_file_atomic(file, table_of_groups(groups.names, stored));
  } else {
    std::filesystem::remove(file);
  }
}

}  // namespace frag::trainer
