// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/groups/source_groups.h"

#include <algorithm>
#include <ranges>
#include <set>

#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/ingest/groups/specimen_rule.h"
#include "libfrag/ingest/read/old_sources.h"
#include "libfrag/labels/label_history.h"

namespace frag {
namespace {

using SourceNames = std::vector<std::string>;  // a text per source

// By source, whether the user has said which specimen it shows. Found groups are named after a
// file. The user's have other names, unless a rule or a table states them.
std::vector<bool> stated_sources(const Tables& tables, const GroupRequest& request, bool has_names,
                                 const SourceNames& given, const SourceNames& plain) {
  std::vector<bool> stated(given.size(), has_names ? !tables.recipe.group.empty()
                                                   : partition_of(given) != partition_of(plain));
  const std::set<std::string> files(plain.begin(), plain.end());
  std::set<std::string_view> named;  // files to which the labels give a group
  for (std::size_t i = 0; request.scan != nullptr && i < request.scan->files.size(); ++i) {
    if (request.scan->files[i].group) named.insert(request.scan->files[i].name);
  }
  for (std::size_t i = 0; i < given.size() && has_names; ++i) {
    if (!files.contains(given[i]) || named.contains(plain[i]) ||
        (!request.listed.empty() && request.listed[i]))
      stated[i] = true;
  }
  return stated;
}

// Found groups never join stated ones: their other sources go with the first stated one.
std::vector<SourcePair> pairs_beyond(const std::vector<bool>& stated, const Partition& found) {
  Partition leader = found;
  for (std::uint32_t i = 0; i < found.size(); ++i) {
    if (stated[i] && !stated[leader[found[i]]]) leader[found[i]] = i;
  }
  std::vector<SourcePair> pairs;
  for (std::uint32_t i = 0; i < found.size(); ++i) {
    if (!stated[i]) pairs.emplace_back(leader[found[i]], i);
  }
  return pairs;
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
  SourceNames alone = unite_groups(unite_groups(groups.with_copies, groups.overlaps), earlier);
  const bool cut_across = 2 * count(both) <= std::min(count(alone), count(groups.united));
  groups.united = std::move(cut_across ? alone : both);
  groups.hidden.groups = partition_of(groups.united);
  groups.hidden.follows_earlier = true;
}

// `plain` are the groups that the sources have if the user states none.
void infer_groups(const Tables& tables, const GroupRequest& request, const SourceNames& plain,
                  const std::vector<bool>& stated, const Resemblances& similar,
                  SourceGroups& groups) {
  NamedColumns columns;
  if (request.scan != nullptr) {
    columns = columns_of_files(*request.scan, groups.names | std::views::transform(file_of_source) |
                                                  std::ranges::to<std::vector>());
  }
  std::erase_if(columns, [&](const auto& column) {
    return request.has_history &&
           std::ranges::contains(kHistoryColumns, without_case(column.first));
  });
  // With masks or outlines, sources are compared with those that have the same classes.
  const Partition classes =
      partition_by(plain.size(), [&](std::uint32_t i) { return classes_of(tables.sources[i]); });
  groups.overlaps = similar.overlaps;
  const Partition copies = partition_of(unite_groups(plain, groups.copies));
  groups.hidden =
      find_hidden_groups({plain, classes, columns}, similar.appearances, copies,
                         partition_of(unite_groups(groups.with_copies, groups.overlaps)));
  groups.united = unite_groups(groups.with_copies, pairs_beyond(stated, groups.hidden.groups));
  const bool has_stated = std::ranges::contains(stated, true);
  if (!has_stated) follow_earlier(request.earlier.pairs_in(tables, groups.names, columns), groups);
  groups.are_unknown = (std::ranges::all_of(groups.hidden.taken, &GroupEvidence::may_be_splits) &&
                        !groups.hidden.follows_earlier && !has_stated) ||
                       !places_most(partition_of(groups.united), copies);
}

std::string with_count(const GroupEvidence& evidence) {
  return evidence.origin + " (" + count_of(evidence.groups, "group") + ")";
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
         ": the images of each look more alike than the others of their class (correlation " +
         join(correlations, " and ") + ")";
}

std::vector<Notice> doubts_about(const HiddenGroups& hidden) {
  const Remedy remedy{"you can state your own groups with {}", {{"group"}, {"groups"}}};
  std::vector<Notice> doubts;
  for (const GroupEvidence& one : hidden.taken) {
    if (!one.may_be_splits) continue;
    doubts.emplace_back("other_groups",
                        with_count(one) +
                            " may name sets such as train and test rather than specimens; if so, "
                            "one specimen could be both learned and tested",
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

std::string origin_of_stated(const Recipe& recipe, bool has_table) {
  if (has_table) return "from the table of <groups>"_spelled;
  if (!recipe.group.empty()) return "from <group> "_spelled + recipe.group;
  if (!recipe.labels.table.empty()) return "from " + recipe.labels.table;
  if (recipe.labels.from == LabelsFrom::csv) return "from " + recipe.labels.file;
  return "from the labels or the dataset";
}

void explain_unstated(SourceGroups& groups) {
  const auto is_part_of_file = [&](const SourcePair& pair) {
    return groups.names[pair.second].contains('#');
  };
  groups.advice = "if several show one specimen or patient, give <group> or <groups>"_spelled;
  if (!groups.hidden.taken.empty() || groups.hidden.follows_earlier || !groups.overlaps.empty()) {
    groups.origin = evidence_for(groups.hidden);
    groups.advice =
        (groups.are_unknown ? "any other image counts as independent; " + groups.advice + "; "
                            : "") +
        "if each image is a specimen of its own, give <group (.*)>"_spelled;
  } else if (std::ranges::any_of(pairs_of(partition_of(groups.given)), is_part_of_file)) {
    groups.origin = "the images of one file are one specimen";
    groups.advice = "if they show separate specimens, give <group (.*)>"_spelled;
  } else {
    groups.origin = groups.copies.empty() ? "each image counts as independent"
                                          : "apart from copies, each image counts as independent";
    if (groups.sought == Sought::overlaps)
      groups.origin += ", since no folder, name or column reveals specimens";
  }
}

void warn_of_classes(const Tables& tables, SourceGroups& groups) {
  if (tables.recipe.labels.within_sources()) return;
  const auto class_of = [&](std::uint32_t i) {
    return tables.classes.at(classes_of(tables.sources[i]).at(0));
  };
  const auto described = [&](std::uint32_t i) {
    return groups.names[i] + " in " + in_quotes(class_of(i));
  };
  constexpr std::size_t kNamed = 5;
  std::vector<std::string> named;
  std::uint64_t count = 0;
  for (const auto& [one, other] : groups.copies) {
    if (class_of(one) == class_of(other)) continue;
    if (++count <= kNamed) named.push_back(described(one) + " and " + described(other));
  }
  if (count == 0) return;
  if (count > kNamed) named.push_back("and " + count_of(count - kNamed, "more pair"));
  groups.warnings.push_back(
      Notice{"copies_in_two_classes",
             "the same image is in two classes: " + join(named, "; "),
             {"compare each pair, and if it is a copy, remove the one with the wrong class"},
             {{"pairs", count}}});
}

}  // namespace

std::vector<std::uint32_t> classes_of(const Source& source) {
  if (source.kept.empty()) return {source.class_number};
  return source.kept | std::views::transform(&KeptClass::class_number) |
         std::ranges::to<std::vector>();
}

SourceGroups find_groups(const Tables& tables, const std::map<std::string, std::string>& originals,
                         const GroupRequest& request, Comparison& comparison) {
  const auto revealed = [&](const std::string& name) {
    return originals.empty() ? name : originals.at(name);
  };
  const LabelRule& rule = tables.recipe.labels;
  SourceGroups groups;
  SourceNames plain;
  std::vector<ComparedSource> compared;
  for (const Source& row : tables.sources) {
    const std::string& name = groups.names.emplace_back(revealed(row.name));
    groups.given.push_back(normal_form(revealed(row.group)));
    plain.push_back(normal_form(rule.from == LabelsFrom::set ? name : file_of_source(name)));
    compared.push_back({name, row.pixels, row.class_number});
  }
  const std::vector<bool> stated =
      stated_sources(tables, request, !tables.anonymous || !originals.empty(), groups.given, plain);
  const bool has_stated = std::ranges::contains(stated, true) || !request.listed.empty();
  // A dataset that is already cut has had its search.
  const bool is_settled = has_stated && (request.scan == nullptr || request.independent ||
                                         !std::ranges::contains(stated, false));
  groups.sought = is_settled            ? Sought::copies
                  : request.independent ? Sought::turned_copies
                                        : Sought::overlaps;
  std::vector<std::string> notes;
  const Resemblances similar = comparison.compare(compared, groups.sought, notes);
  groups.copies = similar.copies;
  groups.united = groups.with_copies = unite_groups(groups.given, groups.copies);
  const SourceNames files_with_copies = unite_groups(plain, groups.copies);
  groups.given_join = !refines(partition_of(groups.given), partition_of(files_with_copies));
  if (groups.sought == Sought::overlaps && groups.given_join && !has_stated) {
    groups.are_unknown =
        !places_most(partition_of(groups.united),
                     partition_of(unite_groups(files_with_copies, similar.overlaps)));
  } else if (groups.sought == Sought::overlaps) {
    infer_groups(tables, request, plain, stated, similar, groups);
  }

  if (has_stated || groups.given_join) {
    groups.origin = origin_of_stated(tables.recipe, !request.listed.empty());
    if (groups.are_guessed())
      groups.origin += ", and for the other images " + evidence_for(groups.hidden);
  } else {
    explain_unstated(groups);
  }
  groups.notes = doubts_about(groups.hidden);
  groups.notes.insert(groups.notes.end(), notes.begin(), notes.end());
  if (!groups.hidden.taken.empty() && count_parts(partition_of(groups.united)) == 1) {
    groups.warnings.push_back(
        {"other_groups",
         "the search has joined all images into one specimen, so no fair test is possible",
         {"if there are several, state them with {}", {{"group"}, {"table"}}}});
  }
  warn_of_classes(tables, groups);
  return groups;
}

}  // namespace frag
