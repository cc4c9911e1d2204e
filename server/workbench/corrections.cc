// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/corrections.h"

#include <algorithm>
#include <vector>

#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/labels/table_file.h"
#include "libfrag/records/csv_text.h"

namespace frag::workbench {
namespace {

using Cells = std::vector<std::string>;

std::string origin_of_classes(const Settings& settings) {
  const LabelRule rule = settings.recipe().labels;
  std::string origin = rule.from == LabelsFrom::path ? rule.expression : name_of(rule.from);
  if (rule.from == LabelsFrom::csv)
    origin = rule.file + (rule.columns.contains("class") ? ": " + rule.columns.at("class") : "");
  return settings.folder == "." ? origin : origin + " in " + settings.folder;
}

std::size_t place_of_title(std::span<const std::string> titles, const char* title) {
  return static_cast<std::size_t>(std::ranges::find(titles, title, without_case) - titles.begin());
}

struct CorrectionTable {
  CorrectionTable(const std::filesystem::path& file, const Settings& settings)
      : origin(origin_of_classes(settings)) {
    const auto rate = [](std::span<const std::string> row) {
      return std::max(place_of_title(row, "path"), place_of_title(row, "class")) < row.size()
                 ? kCompleteHeader
                 : 0;
    };
    read_table(std::filesystem::exists(file) ? read_file(file) : "path,class\n", file.string(),
               {rate}, [&](const CsvRow& row) {
                 if (titles.empty() && rate(row.fields) == 0)
                   refuse_line(file.string(), row.line, "it needs the columns path and class");
                 (titles.empty() ? titles : rows.emplace_back())
                     .assign(row.fields.begin(), row.fields.end());
               });
    if (place_of_title(titles, "labels") == titles.size()) titles.emplace_back("labels");
    for (Cells& row : rows) row.resize(titles.size());
  }

  std::string& cell(Cells& row, const char* title) const {
    return row[place_of_title(titles, title)];
  }
  bool holds(Cells& row) const {
    return cell(row, "labels").empty() || cell(row, "labels") == origin;
  }

  const std::string origin;
  Cells titles;
  std::vector<Cells> rows;
};

}  // namespace

Corrections read_corrections(const std::filesystem::path& file, const Settings& settings) {
  CorrectionTable table(file, settings);
  Corrections found;
  for (Cells& row : table.rows) {
    if (table.holds(row)) found[table.cell(row, "path")] = table.cell(row, "class");
  }
  return found;
}

void write_correction(const std::filesystem::path& file, const Settings& settings,
                      const std::string& image, const std::optional<std::string>& class_name) {
  CorrectionTable table(file, settings);
  std::erase_if(table.rows,
                [&](Cells& row) { return table.holds(row) && table.cell(row, "path") == image; });
  if (class_name) {
    const std::string name = normal_form(trimmed(*class_name));
    if (const std::string problem = class_name_problem(name); !name.empty() && !problem.empty())
      throw Error(Errc::bad_input, "the class " + in_quotes(name) + " " + problem);
    Cells& row = table.rows.emplace_back(table.titles.size());
    table.cell(row, "path") = image;
    table.cell(row, "class") = name;
    table.cell(row, "labels") = table.origin;
  }
  std::string text = trainer::csv_line(table.titles);
  for (const Cells& row : table.rows) text += trainer::csv_line(row);
  write_file_atomic(file, text);
}

}  // namespace frag::workbench
