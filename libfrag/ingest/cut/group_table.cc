// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/cut/group_table.h"

#include <algorithm>
#include <optional>
#include <vector>

#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/dataset/split/united_groups.h"
#include "libfrag/labels/tables/table_cells.h"
#include "libfrag/labels/tables/table_columns.h"
#include "libfrag/labels/tables/table_file.h"
#include "libfrag/labels/tables/table_paths.h"

namespace frag {
namespace {

// The group of the first of these that is listed: the source, its file, that without extension.
const std::string* group_by_file(const std::map<std::string, std::string>& group_of,
                                 const std::string& source) {
  const std::string file = source.substr(0, source.find('#'));
  for (const std::string& name : {source, file, without_image_extension(file)}) {
    if (const auto found = group_of.find(tidy_cell(name)); found != group_of.end())
      return &found->second;
  }
  return nullptr;
}

}  // namespace

GroupTable::GroupTable(const std::filesystem::path& file) : file_(file.string()) {
  const ColumnSearch search{.required = ColumnRole::group};
  const auto rate = [&search](std::span<const std::string> cells) {
    return TableColumns(cells, search).rating();
  };
  std::optional<TableColumns> columns;
  read_table(read_file(file, kMaxTableBytes), file_, {rate}, [&](const CsvRow& row) {
    if (!columns) {
      // "source" comes first here: a table may have a column path besides.
      const bool has_source =
          std::find(row.fields.begin(), row.fields.end(), "source") != row.fields.end();
      ColumnSearch wanted = search;
      if (has_source) wanted.named["path"] = "source";
      columns.emplace(row.fields, wanted);
      if (columns->problem().empty()) return;
      refuse_line(file_, row.line,
                  "the header must name the columns source and group: " + columns->problem());
    }
    columns->require_results(row, file_);
    const std::string& name = columns->cell(row, ColumnRole::path);
    const std::string& wanted = columns->cell(row, ColumnRole::group);
    if (name.empty() || wanted.empty())
      refuse_line(file_, row.line, "a source and a group are required");
    if (!group_of_.emplace(name, wanted).second)
      refuse_line(file_, row.line, "source " + name + " occurs twice");
    std::string path = tidy_cell(name);
    std::replace(path.begin(), path.end(), '\\', '/');
    tidy_group_of_.emplace(path, wanted);
  });
}

std::optional<std::string> GroupTable::group_of(const std::string& source, Decoder decoder) const {
  const auto listed = group_of_.find(source);
  const std::string* group = listed == group_of_.end() ? nullptr : &listed->second;
  if (decoder < Decoder::v3) return group != nullptr ? std::optional(*group) : std::nullopt;
  if (group == nullptr) group = group_by_file(tidy_group_of_, source);
  if (group == nullptr || is_missing_value(tidy_cell(*group))) return std::nullopt;
  return name_in_cell(*group);
}

void GroupTable::apply(Tables& tables, std::size_t settled,
                       const std::map<std::string, std::string>& originals) const {
  std::vector<std::string> groups;
  std::vector<SourcePair> pairs;
  std::map<std::string, std::uint32_t> first_of;  // by the table's group
  for (std::uint32_t i = 0; i < tables.sources.size(); ++i) {
    groups.emplace_back(tables.sources.group(i));
    const std::string name(tables.sources.name(i));
    auto listed = group_of(name, tables.decoder);
    if (const auto original = originals.find(name); !listed && original != originals.end())
      listed = group_of(original->second, tables.decoder);
    if (listed) pairs.emplace_back(first_of.emplace(*listed, i).first->second, i);
  }
  if (pairs.empty() && !group_of_.empty())
    throw Error(Errc::bad_input, file_ + " names none of the dataset's sources");
  const std::vector<std::string> united = unite_groups(groups, pairs);
  for (std::size_t i = settled; i < groups.size(); ++i) {
    if (united[i] != groups[i]) tables.sources.set_group(i, united[i]);
  }
}

}  // namespace frag
