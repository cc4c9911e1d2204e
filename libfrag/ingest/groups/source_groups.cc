// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/groups/source_groups.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "libfrag/base/csv_cell.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/ingest/groups/group_table.h"
#include "libfrag/ingest/split/splits.h"
#include "libfrag/ingest/store/new_version.h"

namespace frag {
namespace {

using SourceNames = std::vector<std::string>;  // a text per source

SourceNames given_groups(const DatasetFolder& folder, const std::filesystem::path& table) {
  Tables tables = folder.read_tables();
  if (!table.empty()) GroupTable(table).apply(tables);
  SourceNames groups;
  for (std::size_t i = 0; i < tables.sources.size(); ++i)
    groups.push_back(normal_form(tables.sources.group(i)));
  return groups;
}

// The groups that sources have if the user states none: the pages and boxes of a file.
SourceNames plain_groups(const Catalog& catalog) {
  SourceNames groups;
  for (std::size_t i = 0; i < catalog.sources().size(); ++i) {
    std::string name(catalog.sources().name(i));
    const std::size_t end = name.find('#', name.find_last_not_of("#0123456789,"));
    if (catalog.recipe().labels.from != LabelsFrom::set && end != std::string::npos)
      name.resize(end);
    groups.push_back(normal_form(name));
  }
  return groups;
}

// Groups of copies are named after a file. The user's have other names, unless a rule states them.
bool are_stated(const Catalog& catalog, const SourceNames& given, const SourceNames& plain) {
  const std::set<std::string> files(plain.begin(), plain.end());
  if (catalog.anonymous()) return partition_of(given) != partition_of(plain);
  return !catalog.recipe().group.empty() ||
         std::ranges::any_of(given, [&](const std::string& name) { return !files.contains(name); });
}

// With masks or outlines, sources are compared with those that have the same classes.
Partition classes_of_sources(const Catalog& catalog) {
  return partition_by(catalog.sources().size(), [&](std::uint32_t source) {
    std::set classes{catalog.sources().class_number(source)};
    for (const ClassRun& run : catalog.runs(source)) {
      if (run.count > 0) classes.insert(run.class_number);
    }
    return classes;
  });
}

// Whether most sources lie in groups of several `units`.
bool places_most(const Partition& groups, const Partition& units) {
  std::vector<bool> is_specimen(groups.size());
  for (std::size_t i = 0; i < groups.size(); ++i) {
    if (units[i] != units[groups[i]]) is_specimen[groups[i]] = true;
  }
  return 2 * std::ranges::count_if(
                 groups, [&](std::uint32_t first) -> bool { return is_specimen[first]; }) >
         std::ssize(groups);
}

// Groups that cut across the earlier specimens would join nearly all images, so they give way.
void follow_earlier(const std::vector<SourcePair>& earlier, SourceGroups& groups) {
  const auto count = [](const SourceNames& names) { return count_parts(partition_of(names)); };
  SourceNames both = unite_groups(groups.united, earlier);
  if (both == groups.united) return;
  SourceNames alone = unite_groups(
      unite_groups(unite_groups(groups.given, groups.copies), groups.overlaps), earlier);
  const bool cut_across = 2 * count(both) <= std::min(count(alone), count(groups.united));
  groups.united = std::move(cut_across ? alone : both);
  groups.hidden.groups = partition_of(groups.united);
  groups.hidden.follows_earlier = true;
}

std::string with_count(const GroupEvidence& evidence) {
  return evidence.origin + " (" + count_of(evidence.groups, "group") + ")";
}

}  // namespace

SourceGroups survey_groups(const DatasetFolder& folder, const GroupRequest& request) {
  const Catalog& catalog = folder.catalog();
  const SourceNames plain = plain_groups(catalog);
  SourceGroups groups;
  groups.given = given_groups(folder, request.table);
  const bool are_given = !request.table.empty() || are_stated(catalog, groups.given, plain);
  groups.inferred = request.infers && !are_given;
  groups.sought = are_given        ? Sought::copies
                  : request.infers ? Sought::overlaps
                                   : Sought::turned_copies;
  Resemblances similar = find_resemblances(folder, groups.sought);
  groups.copies = std::move(similar.copies);
  groups.united = unite_groups(groups.given, groups.copies);
  groups.given_join =
      !refines(partition_of(groups.given), partition_of(unite_groups(plain, groups.copies)));
  const Partition copies = partition_of(unite_groups(plain, groups.copies));
  if (groups.given_join) {
    groups.are_unknown =
        std::exchange(groups.inferred, false) &&
        !places_most(
            partition_of(groups.united),
            partition_of(unite_groups(unite_groups(plain, groups.copies), similar.overlaps)));
  }
  if (!groups.inferred) return groups;

  groups.overlaps = std::move(similar.overlaps);
  groups.hidden = find_hidden_groups({plain, classes_of_sources(catalog), request.columns},
                                     similar.appearances, partition_of(groups.united),
                                     partition_of(unite_groups(groups.united, groups.overlaps)));
  groups.united = unite_groups(groups.given, pairs_of(groups.hidden.groups));
  follow_earlier(request.earlier.pairs_in(catalog, request.columns), groups);
  groups.are_unknown = (std::ranges::all_of(groups.hidden.taken, &GroupEvidence::may_be_splits) &&
                        !groups.hidden.follows_earlier) ||
                       !places_most(partition_of(groups.united), copies);
  return groups;
}

std::string evidence_for(const HiddenGroups& hidden) {
  if (hidden.follows_earlier) return "from the specimens that were found in the earlier dataset";
  if (hidden.taken.empty()) return "from images that show the same place";
  std::vector<std::string> origins, correlations;
  for (const GroupEvidence& one : hidden.taken) {
    origins.push_back(one.origin);
    correlations.push_back(format_fixed(one.correlation, 2));
  }
  return "from " + join(origins, ", and ") +
         ": their images are more similar than others of their class (correlation " +
         join(correlations, " and ") + ")";
}

std::vector<Notice> doubts_about(const HiddenGroups& hidden) {
  const Remedy remedy{"you can state your own groups with {}", {{"group"}, {"groups"}}};
  std::vector<Notice> doubts;
  for (const GroupEvidence& one : hidden.taken) {
    if (!one.may_be_splits) continue;
    doubts.emplace_back("other_groups",
                        with_count(one) +
                            " may be the parts of a split, and not specimens; they are tested "
                            "apart, but one specimen may lie in several",
                        remedy);
  }
  if (!hidden.finer.empty()) {
    doubts.emplace_back("other_groups",
                        "the specimens could also be " + with_count(hidden.finer.front()) +
                            "; the coarser groups are used",
                        remedy);
  }
  if (!hidden.across.empty()) {
    doubts.emplace_back("other_groups",
                        "images are also similar by " + with_count(hidden.across.front()) +
                            "; tests do not keep those apart",
                        remedy);
  }
  return doubts;
}

// resplit() would overrule stated splits, and give an id that no cut gives.
std::string regroup(const DatasetFolder& folder, const SourceNames& groups, bool keeps_splits) {
  Tables tables = folder.read_tables();
  bool changed = false;
  for (std::size_t i = 0; i < groups.size(); ++i) {
    if (normal_form(tables.sources.group(i)) == groups[i]) continue;
    tables.sources.set_group(i, groups[i]);
    changed = true;
  }
  if (!changed) return folder.catalog().id();
  if (!keeps_splits) assign_splits(tables, parse_split(tables.recipe.split), tables.recipe.seed);
  return amend_version(folder, tables);
}

std::string table_of_groups(const SourceTable& sources, const SourceNames& groups) {
  std::map<std::string, std::uint32_t> members;
  for (const std::string& group : groups) ++members[group];
  std::string csv = "source,group\n";
  for (std::size_t i = 0; i < sources.size(); ++i) {
    if (members[groups[i]] > 1) csv += csv_cell(sources.name(i)) + "," + csv_cell(groups[i]) + "\n";
  }
  return csv;
}

}  // namespace frag
