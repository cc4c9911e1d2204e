// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/results/result_tables.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <optional>

#include "libfrag/base/csv_cell.h"
#include "libfrag/base/file.h"
#include "libfrag/base/formats/csv_text.h"
#include "libfrag/base/text.h"
#include "libfrag/labels/tables/csv.h"
#include "server/workbench/labels/corrections.h"
#include "server/workbench/labels/reviews.h"
#include "server/workbench/results/found_objects.h"
#include "server/workbench/tasks/result_folders.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;
using Cells = std::vector<std::string>;

// The objects whose value in `column` is higher than `above` are positive.
struct Threshold {
  // Absent if there is none, or the result lacks its column.
  static std::optional<Threshold> in_result(const Project& project, int result) {
    const Json positive = project.settings().positive;
    if (positive.is_null() ||
        !fs::exists(project.work() / result_folder(project, result) / kObjectTable) ||
        !std::ranges::contains(column_of_objects(project, result, "")["columns"],
                               positive["column"]))
      return std::nullopt;
    return Threshold{positive["column"], positive["above"]};
  }

  // As in the tables of a study.
  std::string title() const {
    return "above_" + trainer::shortest_text(static_cast<float>(above)) + "_" + column;
  }

  std::string column;
  double above;
};

// `extend` may change each row. It also gets the header, which is empty while that is the row.
std::string extended(const fs::path& file,
                     const std::function<void(Cells&, const Cells&)>& extend) {
  const std::string bytes = read_file(file);
  std::string text;
  Cells header;
  read_csv_rows({bytes}, file.string(), [&](const CsvRow& row) {
    Cells cells;
    for (const std::string& cell : row.fields) cells.emplace_back(plain_cell(cell));
    extend(cells, header);
    if (header.empty()) header = cells;
    text += trainer::csv_line(cells);
  });
  return text;
}

std::string& cell_under(const std::string& title, Cells& cells, const Cells& header) {
  return cells.at(static_cast<std::size_t>(std::ranges::find(header, title) - header.begin()));
}

}  // namespace

std::string table_of_images(Project& project, int result) {
  const auto lock = project.lock();
  const fs::path folder = project.work() / result_folder(project, result);
  const Json rows = read_json(folder / "classes.json").at("images");
  const Json reviews = list_reviews(project, result);
  const bool has_classes = !rows.empty() && rows.front().contains("class");
  const std::optional threshold = Threshold::in_result(project, result);
  const Json values =
      threshold ? column_of_objects(project, result, threshold->column)["images"] : Json();
  std::size_t number = 0;
  return extended(folder / "classes.csv", [&](Cells& cells, const Cells& header) {
    if (header.empty()) {
      if (has_classes) cells.insert(cells.end(), {"reviewed", "final_class", "final_class_from"});
      if (threshold) cells.push_back("count_" + threshold->title());
      return;
    }
    const Json& row = rows.at(number++);
    if (has_classes) {
      const Json given = reviews.value(row.at("image").get<std::string>(), Json::object());
      const std::string name = given.value("class", "");
      const bool is_label = given.contains("is_label");
      if (!name.empty() && std::ranges::contains(header, "check"))
        cell_under("check", cells, header) = "0";
      cells.insert(cells.end(), {is_label ? "" : name, name.empty() ? row.value("class", "") : name,
                                 name.empty() ? "model"
                                 : is_label   ? "label"
                                              : "review"});
    }
    if (!threshold) return;
    const auto is_above = [&](const Json& one) { return one.get<double>() > threshold->above; };
    cells.push_back(std::to_string(
        std::ranges::count_if(values.value(cells.front(), Json::array()), is_above)));
  });
}

std::string table_of_objects(const Project& project, int result) {
  const fs::path file = project.work() / result_folder(project, result) / kObjectTable;
  const std::optional threshold = Threshold::in_result(project, result);
  if (!threshold) return read_file(file);
  return extended(file, [&](Cells& cells, const Cells& header) {
    if (header.empty()) return cells.push_back(threshold->title());
    const double value = value_of_object(cell_under(threshold->column, cells, header));
    cells.emplace_back(std::isnan(value) ? "" : value > threshold->above ? "1" : "0");
  });
}

std::string table_of_proposals(Project& project) {
  const LabelHistory labels = labels_to_sort(project);
  return extended(project.work() / kProposals, [&](Cells& cells, const Cells& header) {
    if (header.empty()) return;
    const auto found = labels.find(cells.front());
    const bool has_label = found != labels.end();
    const std::string name = has_label ? found->second.class_name : "";
    cell_under("class", cells, header) = name;
    cell_under("skip", cells, header) = has_label && name.empty() ? "1" : "";
    if (!has_label) return;
    cell_under("how", cells, header) = found->second.how;
    cell_under("proposed", cells, header) = cell_under("margin", cells, header) = "";
  });
}

void pass_classes_to_study(Project& project, int result) {
  const fs::path file =
      project.work() / result_folder(project, result) / kKeptForStudies / "result.json";
  const Json reviews = list_reviews(project, result), before = read_json(file);
  Json record = before, predicted = Json::object();  // which differs after classes were merged
  for (Json found = read_json(file.parent_path() / "../classes.json");
       Json & row : found.at("images"))
    predicted[row.at("image").get<std::string>()] = row["class"];
  for (Json& row : record.at("images")) {
    row.erase("given");
    const std::string image = row.at("image");
    const Json name = reviews.contains(image) ? reviews[image]["class"] : predicted[image];
    if (name.is_string() && row.contains("label") &&
        name != before["classes"][row["label"].get<std::size_t>()])
      row["given"] = name;
  }
  if (record != before) write_json(file, record);
}

}  // namespace frag::workbench
