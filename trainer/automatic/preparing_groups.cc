// SPDX-License-Identifier: Apache-2.0
#include "trainer/automatic/preparing_groups.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "libfrag/base/csv_cell.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/checking/check.h"
#include "libfrag/cutting/group_table.h"
#include "libfrag/cutting/splits.h"

namespace frag::trainer {
namespace {

// The audit keeps 18 KB per source, and its search grows with the square of their number.
constexpr std::size_t kMostAudited = 50'000;

using SourceNames = std::vector<std::string>;  // a text per source

std::size_t count_distinct(const SourceNames& names) {
  return std::set<std::string>(names.begin(), names.end()).size();
}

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
    groups.push_back(name);
  }
  return groups;
}

// Whether a group has sources that are neither copies nor parts of one file.
bool joins_others(const SourceNames& groups, const SourceNames& plain) {
  std::map<std::string, std::string> first_of;
  for (std::size_t i = 0; i < groups.size(); ++i) {
    if (first_of.emplace(groups[i], plain[i]).first->second != plain[i]) return true;
  }
  return false;
}

std::string origin_of_groups(const Recipe& recipe, bool has_table) {
  if (has_table) return "from the table of --groups";
  if (!recipe.group.empty()) return "from --group " + recipe.group;
  if (recipe.labels.from == LabelsFrom::csv) return "from " + recipe.labels.file;
  return "from the labels or the dataset";
}

std::string advice_on_groups(const Catalog& catalog) {
  bool nested = catalog.recipe().labels.from == LabelsFrom::folder;
  for (std::size_t i = 0; nested && i < catalog.sources().size(); ++i)
    nested = std::ranges::count(catalog.sources().name(i), '/') > 1;
  return std::string("each image counts as independent; ") +
         (nested ? "if each subfolder is one specimen or patient, give --group '([^/]+/[^/]+)/'"
                 : "if several show one specimen or patient, give --group or --groups");
}

void warn_of_classes(const Catalog& catalog, const std::vector<SourcePair>& copies,
                     std::vector<std::string>& warnings) {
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
  warnings.push_back("the same image is in two classes: " + join(named, "; ") +
                     "; remove the copy with the wrong class");
}

void warn_of_splits(const SourceTable& sources, const std::vector<SourcePair>& copies,
                    std::vector<std::string>& warnings) {
  for (const auto& [one, other] : copies) {
    if (sources.split(one) == sources.split(other)) continue;
    warnings.push_back("the dataset has copies in different splits, for example " +
                       std::string(sources.name(one)) + " and " + std::string(sources.name(other)) +
                       "; the folds here keep them together, and frag check lists them");
    return;
  }
}

Choice choice_of_copies(const SourceTable& sources, const std::vector<SourcePair>& copies,
                        std::size_t groups) {
  const std::string compared =
      sources.size() > kMostAudited
          ? "with over " + format_count(kMostAudited) +
                " images, only equal pixels count; frag check also finds changed copies"
          : "the audit also looks for mirrored and resized ones, and quarter turns";
  if (copies.empty()) return {"copies", "none", compared};
  std::set<std::uint32_t> involved;
  for (const auto& [one, other] : copies) involved.insert({one, other});
  return {"copies",
          count_of(involved.size(), "image") + " kept with their copies, which leaves " +
              count_of(groups, "group"),
          "for example " + std::string(sources.name(copies.front().first)) + " and " +
              std::string(sources.name(copies.front().second)) + "; " + compared};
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

}  // namespace

void find_groups(const std::filesystem::path& table, bool keeps_splits, Choices& choices,
                 PreparedData& data) {
  const Catalog& catalog = data.folder->catalog();
  const SourceTable& sources = catalog.sources();
  const SourceNames& given = data.own_groups = given_groups(*data.folder, table);
  const std::vector<SourcePair>& copies = data.copies =
      sources.size() > kMostAudited ? find_equal_sources(catalog) : find_copies(*data.folder);
  std::map<std::string, std::uint32_t> number_of;
  for (const std::string& name : unite_groups(given, copies)) {
    const auto [found, is_new] = number_of.emplace(name, number_of.size());
    if (is_new) data.group_names.push_back(name);
    data.groups.push_back(found->second);
  }
  data.stated_groups = joins_others(given, unite_groups(plain_groups(catalog), copies));
  choices.add({"groups", count_of(count_distinct(given), "group"),
               data.stated_groups ? origin_of_groups(catalog.recipe(), !table.empty())
                                  : advice_on_groups(catalog)});
  choices.add(choice_of_copies(sources, copies, number_of.size()));
  warn_of_classes(catalog, copies, data.warnings);
  if (keeps_splits) warn_of_splits(sources, copies, data.warnings);
}

// resplit() would overrule stated splits, and give an id that no cut gives.
void store_groups(const std::filesystem::path& file, const DataRequest& request, bool keeps_splits,
                  PreparedData& data) {
  Tables tables = data.folder->read_tables();
  SourceNames groups = data.own_groups;
  bool changed = false;
  for (std::size_t i = 0; i < groups.size(); ++i) {
    if (!request.keeps_groups) groups[i] = data.group_names[data.groups[i]];
    if (normal_form(tables.sources.group(i)) == groups[i]) continue;
    tables.sources.set_group(i, groups[i]);
    changed = true;
  }
  if (changed || !request.groups.empty()) {
    write_file_atomic(file, table_of_groups(tables.sources, groups));
  } else {
    std::filesystem::remove(file);
  }
  if (!changed) return;
  if (!keeps_splits) assign_splits(tables, parse_split(tables.recipe.split), tables.recipe.seed);
  const std::filesystem::path path = data.folder->path();
  replace_metadata(path, tables);
  data.folder = std::make_unique<const DatasetFolder>(path);
}

}  // namespace frag::trainer
