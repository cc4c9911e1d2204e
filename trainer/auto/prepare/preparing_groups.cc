// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/prepare/preparing_groups.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/ingest/groups/source_groups.h"
#include "trainer/auto/plan/choices.h"

namespace frag::trainer {
namespace {

using SourceNames = std::vector<std::string>;  // a text per source

std::string count_of_groups(const SourceNames& groups) {
  return count_of(count_parts(partition_of(groups)), "group");
}

std::string origin_of_groups(const Recipe& recipe, bool has_table) {
  if (has_table) return "from the table of --groups";
  if (!recipe.labels.table.empty() && recipe.group.empty()) return "from " + recipe.labels.table;
  if (!recipe.group.empty()) return "from --group " + recipe.group;
  if (recipe.labels.from == LabelsFrom::csv) return "from " + recipe.labels.file;
  return "from the labels or the dataset";
}

Choice choice_of_groups(const Catalog& catalog, const SourceGroups& groups, bool has_table,
                        bool are_stated) {
  if (!groups.hidden.taken.empty() || groups.hidden.follows_earlier || !groups.overlaps.empty()) {
    return {"groups", count_of_groups(groups.united),
            evidence_for(groups.hidden) +
                (groups.are_unknown ? "; the other images count as independent; if several show "
                                      "one specimen or patient, give --group or --groups"
                                    : "") +
                "; if each image is a specimen of its own, give --independent"};
  }
  const std::string count = count_of_groups(groups.given);
  if (groups.given_join || are_stated)
    return {"groups", count, origin_of_groups(catalog.recipe(), has_table)};
  const auto is_part_of_file = [&](const SourcePair& pair) {
    return catalog.sources().name(pair.second).find('#') != std::string_view::npos;
  };
  if (std::ranges::any_of(pairs_of(partition_of(groups.given)), is_part_of_file)) {
    return {"groups", count,
            "the images of one file are one group; if they show separate specimens, give --group "
            "'(.*)'"};
  }
  return {"groups", count,
          std::string("each image counts as independent") +
              (groups.inferred ? ", since no folder, name or column sorts them by likeness" : "") +
              "; if several show one specimen or patient, give --group or --groups"};
}

void warn_of_classes(const Catalog& catalog, const std::vector<SourcePair>& copies) {
  if (catalog.recipe().labels.within_sources()) return;
  const SourceTable& sources = catalog.sources();
  const auto described = [&](std::uint32_t i) {
    return std::string(sources.name(i)) + " in " +
           in_quotes(catalog.classes().at(sources.class_number(i)));
  };
  constexpr std::size_t kNamed = 5;
  std::vector<std::string> named;
  std::uint64_t count = 0;
  for (const auto& [one, other] : copies) {
    if (sources.class_number(one) == sources.class_number(other)) continue;
    if (++count <= kNamed) named.push_back(described(one) + " and " + described(other));
  }
  if (count == 0) return;
  if (count > kNamed) named.push_back("and " + count_of(count - kNamed, "more pair"));
  tell_warning({"copies_in_two_classes",
                "the same image is in two classes: " + join(named, "; "),
                {"compare each pair, and if it is a copy, remove the one with the wrong class"},
                {{"pairs", count}}});
}

// `what` the pairs are, in the plural. Returns whether it has warned.
bool warn_of_splits(const SourceTable& sources, const std::vector<SourcePair>& pairs,
                    const std::string& what) {
  const auto described = [&](std::uint32_t i) {
    return std::string(sources.name(i)) + " in " + in_quotes(sources.split(i));
  };
  for (const auto& [one, other] : pairs) {
    if (sources.split(one) == sources.split(other)) continue;
    tell_warning("the dataset has " + what + " in different splits, for example " + described(one) +
                 " and " + described(other) +
                 "; they count as one group here, but a test on any of its splits may "
                 "promise too much");
    return true;
  }
  return false;
}

Choice choice_of_copies(const SourceTable& sources, const SourceGroups& groups) {
  std::string compared =
      groups.sought == Sought::overlaps
          ? "the audit also looks for mirrored, resized, rotated and overlapping ones"
      : groups.sought == Sought::turned_copies
          ? "the audit also looks for mirrored, resized and rotated ones"
          : "the audit also looks for mirrored and resized ones, and quarter turns";
  if (sources.size() > kMostCompared) {
    compared = "with over " + format_count(kMostCompared) +
               " images, only equal pixels count; frag check also finds changed copies";
  }
  std::vector<SourcePair> pairs = groups.copies;
  pairs.insert(pairs.end(), groups.overlaps.begin(), groups.overlaps.end());
  if (pairs.empty()) return {"copies", "none", compared};
  std::set<std::uint32_t> involved;
  for (const auto& [one, other] : pairs) involved.insert({one, other});
  return {"copies",
          count_of(involved.size(), "image") + " kept with their copies, which leaves " +
              count_of_groups(groups.united),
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

void find_groups(const DataRequest& request, bool keeps_splits, PreparedData& data) {
  const Catalog& catalog = data.folder->catalog();
  const SourceTable& sources = catalog.sources();
  GroupRequest asked{.table = request.groups,
                     .infers = !request.independent && !data.states_specimens,
                     .earlier = data.earlier};
  for (const Column& column : data.columns) asked.columns.emplace_back(column.name, column.values);
  const SourceGroups groups = survey_groups(*data.folder, asked);
  data.own_groups = groups.given;
  data.stated_groups = groups.given_join;
  data.searched_groups = groups.sought != Sought::copies;
  data.unknown_specimens = groups.are_unknown;
  data.copies = groups.copies;
  data.groups = numbers_of(groups.united);
  for (std::size_t i = 0; i < sources.size(); ++i) {
    if (data.groups[i] == data.group_names.size()) data.group_names.push_back(groups.united[i]);
  }
  data.image_groups = numbers_of(unite_groups(groups.given, groups.copies));
  if (data.image_groups == data.groups) data.image_groups.clear();

  tell_choice(choice_of_groups(catalog, groups, !request.groups.empty(), data.states_specimens));
  if (data.group_names.size() == 1 && !groups.hidden.taken.empty()) {
    tell_warning({"other_groups",
                  "the search has joined all images into one specimen, so no fair test is possible",
                  {"if there are several, state them with {}", {{"group"}, {"table"}}}});
  }
  tell_choice(choice_of_copies(sources, groups));
  for (const Notice& doubt : doubts_about(groups.hidden)) tell_note(doubt);
  warn_of_classes(catalog, groups.copies);
  if (keeps_splits && !warn_of_splits(sources, groups.copies, "copies"))
    warn_of_splits(sources, pairs_of(groups.hidden.groups), "images of one group");
}

void store_groups(const std::filesystem::path& file, const DataRequest& request, bool keeps_splits,
                  PreparedData& data) {
  SourceNames groups = data.own_groups;
  for (std::size_t i = 0; i < groups.size() && !request.keeps_groups; ++i)
    groups[i] = data.group_names[data.groups[i]];
  if (groups != data.own_groups || !request.groups.empty()) {
    write_file_atomic(file, table_of_groups(data.folder->catalog().sources(), groups));
  } else {
    std::filesystem::remove(file);
  }
  if (data.is_updated && !keeps_splits) {
    const SourceTable& sources = data.folder->catalog().sources();
    keeps_splits = std::ranges::all_of(pairs_of(partition_of(groups)), [&](const SourcePair& pair) {
      return sources.split(pair.first) == sources.split(pair.second);
    });
    if (!keeps_splits)
      tell_note(
          "images of different splits have turned out to be one group, so all images were divided "
          "again");
  }
  if (regroup(*data.folder, groups, keeps_splits) != data.folder->catalog().id())
    data.folder = std::make_unique<const DatasetFolder>(data.folder->path());
}

}  // namespace frag::trainer
