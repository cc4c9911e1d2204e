// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/files/member_tables.h"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <ranges>

#include "libfrag/base/file.h"
#include "libfrag/base/formats/csv_text.h"
#include "libfrag/base/text.h"
#include "libfrag/image/formats/formats.h"
#include "libfrag/labels/tables/folder_tables.h"
#include "libfrag/labels/tables/label_table.h"
#include "libfrag/labels/tables/table_file.h"
#include "libfrag/labels/tables/table_shapes.h"
#include "libfrag/labels/tables/xlsx.h"
#include "libfrag/report/workbook.h"
#include "server/workbench/project/contents.h"
#include "server/workbench/project/earlier_projects.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;

// The nearest one around a table that has images; it is empty or ends in a slash.
std::string folder_with_images(std::string path, const std::set<std::string>& names) {
  for (;; path.pop_back()) {
    path.resize(path.rfind('/') + 1);
    for (auto name = names.lower_bound(path); name != names.end() && name->starts_with(path);
         ++name) {
      if (looks_like_image(*name)) return path;
    }
    if (path.empty()) return path;
  }
}

// The reader needs a column of classes. If no title tells which that is, any of `titles` will do.
bool read_with_any_class(MemberTable& table, const std::string& bytes,
                         std::vector<std::string> titles, std::span<const std::string> files) {
  titles.insert(titles.begin(), "");
  for (const std::string& title : titles) {
    LabelRule rule = table.rule;
    if (!title.empty()) rule.columns["class"] = title;
    try {
      const LabelTable all =
          parse_label_table(bytes, table.file, rule,
                            {.files = files, .is_image = looks_like_image, .needs_labels = false});
      for (const auto* rows : {&all.rows, &all.unlabelled, &all.bad})
        table.rows.insert(table.rows.end(), rows->begin(), rows->end());
    } catch (const Error&) {
      continue;
    }
    for (LabelRow& row : table.rows) {
      if (row.group.empty() && is_title_of_groups(title)) row.group = row.class_name;
    }
    table.rule = std::move(rule);
    return true;
  }
  return false;
}

bool read_member_table(MemberTable& table, std::span<const std::string> files) {
  // A patient must leave even a table that is not UTF-8, which nothing else would read.
  const std::string bytes = table_as_read_earlier(read_file(table.file, kMaxTableBytes));
  std::vector<std::string> titles = titles_of_table(bytes);
  const TableColumns columns(titles, {});
  const std::optional<std::size_t> of_groups = columns.index_of(ColumnRole::group);
  if (!columns.index_of(ColumnRole::path) && !of_groups) titles.clear();
  if (read_with_any_class(table, bytes, titles, files)) return true;
  if (!of_groups) return false;
  // It lists specimens, and no path names one of them.
  table.rule.columns = {{"path", titles[*of_groups]}};
  if (!read_with_any_class(table, bytes, titles, {})) return false;
  for (LabelRow& row : table.rows) row.group = row.path;
  return true;
}

// Another sheet of a workbook, without the rows that have one of these names of files or specimens.
// A mere number counts only in a column of specimens.
CsvSheet without_names(const Sheet& sheet, const std::set<std::string>& names) {
  const std::optional<std::size_t> of_groups =
      TableColumns(sheet.rows.front().cells, {}).index_of(ColumnRole::group);
  std::size_t width = 1;
  for (const SheetRow& row : sheet.rows) width = std::max(width, row.cells.size());
  CsvSheet left{sheet.name, ""};
  for (const SheetRow& row : sheet.rows) {
    std::vector<std::string> cells = row.cells;
    cells.resize(width);
    const auto is_meant = [&](std::size_t i) {
      return names.contains(cells[i]) && (i == of_groups || !parse_number(cells[i]));
    };
    if (std::ranges::none_of(std::views::iota(0UZ, width), is_meant))
      left.csv += trainer::csv_line(cells);
  }
  return left;
}

}  // namespace

std::string MemberTable::without_lines(const std::set<std::int64_t>& lines) const {
  const auto columns_of = [&](std::span<const std::string> cells) {
    return TableColumns(cells, {rule.columns});
  };
  const auto rate = [&](std::span<const std::string> cells) { return columns_of(cells).rating(); };
  std::map<std::int64_t, std::string> groups;
  for (const LabelRow& row : rows) groups[row.line] = row.group;
  const std::string bytes = table_as_read_earlier(read_file(file, kMaxTableBytes));
  std::string csv;
  std::vector<std::string> titles;
  std::optional<std::size_t> of_groups, of_paths;
  std::set<std::string> leaving, staying{""};  // names of files and specimens
  read_table(bytes, file, {rate, rule.sheet, true}, [&](const CsvRow& row) {
    std::vector cells(row.fields.begin(), row.fields.end());
    if (csv.empty()) {
      titles = cells;
      of_groups = columns_of(titles).index_of(ColumnRole::group);
      of_paths = columns_of(titles).index_of(ColumnRole::path);
    }
    // A specimen may have been written only once, in a line that leaves.
    if (of_groups && cells[*of_groups].empty()) cells[*of_groups] = groups[row.line];
    const bool leaves = !csv.empty() && lines.contains(row.line);
    for (const std::optional<std::size_t>& column : {of_groups, of_paths}) {
      if (column) (leaves ? leaving : staying).insert(cells[*column]);
    }
    if (!leaves) csv += trainer::csv_line(cells);
  });
  if (!bytes.starts_with("PK\3\4")) return csv;
  std::erase_if(leaving, [&](const std::string& name) { return staying.contains(name); });
  const auto is_header = [&](const SheetRow& row) {
    return std::ranges::starts_with(titles, row.cells) && !row.cells.empty();
  };
  std::vector<CsvSheet> sheets{{rule.sheet, csv}};  // first, where a reader looks for it
  for (const Sheet& sheet : read_workbook(bytes, file)) {
    if (sheets[0].name.empty() && !sheet.hidden && std::ranges::any_of(sheet.rows, is_header))
      sheets[0].name = sheet.name;
    if (sheet.name != sheets[0].name && !sheet.rows.empty())
      sheets.push_back(without_names(sheet, leaving));
  }
  if (sheets[0].name.empty()) sheets[0].name = "labels";
  return workbook_of(sheets);
}

std::vector<MemberTable> tables_of_members(const fs::path& folder,
                                           const std::set<std::string>& names,
                                           const std::string& start, const LabelRule& chosen) {
  std::vector<MemberTable> tables;
  std::map<std::string, std::vector<std::string>> files_below;
  for (const std::string& name : names) {
    if (!is_table_name(name) || !can_open(folder / name)) continue;
    const bool is_chosen = name.starts_with(start) &&
                           (chosen.file + chosen.table).contains(fs::path(name).filename().c_str());
    const std::string base = is_chosen && !chosen.file.starts_with(kInEachFolder)
                                 ? start
                                 : folder_with_images(name, names);
    std::vector<std::string>& files = files_below[base];
    if (files.empty()) {
      for (const std::string& one : names) {
        if (one.starts_with(base)) files.push_back(one.substr(base.size()));
      }
    }
    MemberTable table{folder / name, is_chosen ? chosen : LabelRule(), {}};
    table.rule.file = name.substr(base.size());
    std::erase_if(table.rule.columns,
                  [](const auto& one) { return one.first == "group" && one.second.empty(); });
    if (fs::file_size(table.file) > kMaxTableBytes || !read_member_table(table, files)) continue;
    for (LabelRow& row : table.rows)
      row.path = folder / (base + (row.path.empty() ? row.group : row.path));
    tables.push_back(std::move(table));
  }
  return tables;
}

}  // namespace frag::workbench
