// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/project/models.h"

#include <algorithm>
#include <ctime>
#include <vector>

#include "libfrag/base/file.h"
#include "libfrag/base/folder_change.h"
#include "libfrag/base/formats/csv_text.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/http/message.h"
#include "libfrag/labels/tables/csv.h"
#include "server/workbench/project/class_table.h"
#include "server/workbench/project/earlier_projects.h"

namespace frag::workbench {

namespace fs = std::filesystem;

Json rows_in(const fs::path& file, std::size_t most) {
  if (!fs::exists(file)) return nullptr;
  const std::string text = read_file(file);
  Json rows = Json::array();
  read_csv_rows({text}, file.string(), [&](const CsvRow& row) {
    const auto cells = row.fields.first(std::min(most, row.fields.size()));
    rows.push_back(std::vector(cells.begin(), cells.end()));
  });
  return rows;
}

fs::path model_folder(const Project& project, int number) {
  fs::path folder = fs::path(kModels) / std::to_string(number);
  if (!fs::exists(project.work() / folder / kMade))
    throw http::HttpError(404, "there is no model " + std::to_string(number) + "; train one first");
  return folder;
}

Json facts_of_model(const fs::path& folder) {
  return read_json(folder / (fs::exists(folder / kOpenedFacts) ? kOpenedFacts : kTrainedFacts));
}

void finish_model(Project& project, int number, Json made) {
  const fs::path folder = project.work() / kModels / std::to_string(number);
  const Json facts = facts_of_model(folder);
  const Json verdict = facts.at("verdict").is_object() ? facts["verdict"] : Json::object();
  made["when"] = std::time(nullptr);
  for (const char* key :
       {"grade", "balanced_accuracy", "mean_iou", "average_precision", "items", "unit"})
    made[key] = verdict.value(key, Json());
  ClassTable classes(project);
  Json colours = classes.colours(facts.at("classes").get<std::vector<std::string>>());
  classes.keep();
  colours.update(made.value("colours", Json::object()));
  made["colours"] = std::move(colours);
  write_json(folder / kMade, made);
}

Json list_models(const Project& project) {
  Json models = Json::array();
  for (const int number : numbered_in(project.work() / kModels, kMade)) {
    Json& made =
        models.emplace_back(read_json(project.work() / model_folder(project, number) / kMade));
    made["number"] = number;
    if (!made.contains("unit"))  // as 0.3.0 wrote it
      made["unit"] =
          facts_of_model(project.work() / model_folder(project, number))["verdict"]["unit"];
    made["settings"] = to_json(settings_of(made.value("settings", Json::object()), kMade));
  }
  return models;
}

Json describe_model(const Project& project, int number) {
  constexpr std::size_t kBeforeProbabilities = 6;
  const fs::path folder = project.work() / model_folder(project, number);
  Json model = record_for_page(facts_of_model(folder));
  model["held_out"] = rows_in(folder / "held-out.csv", kBeforeProbabilities);
  model["map"] = rows_in(folder / "map.csv");
  model["curves"] = rows_in(folder / "curves.csv");
  return model;
}

void store_name(Project& project, const fs::path& record, const std::string& name) {
  if (one_line(name, kLongestModelName) != name)
    throw Error(Errc::bad_input, "give a name of up to 100 letters, on one line");
  const auto lock = project.lock();
  project.claim();
  const fs::path file = project.work() / record;
  Json made = read_json(file);
  made["name"] = name;
  write_json(file, made);
}

void remove_model(Project& project, int number) {
  const auto lock = project.lock();
  project.claim();
  const fs::path folder = project.work() / model_folder(project, number);
  fs::remove(folder / kMade);  // from now on, it is no model
  remove_tree(folder);
}

std::string table_of_verdict(const Project& project, int number) {
  const Json verdict = facts_of_model(project.work() / model_folder(project, number)).at("verdict");
  if (!verdict.is_object()) throw http::HttpError(404, "this model has not been tested");
  const bool of_pixels = verdict.contains("mean_iou");
  using Words = std::vector<std::string>;
  const Words plain = of_pixels ? Words{"groups", "dice", "labelled_share", "predicted_share"}
                                : Words{"items", "groups"};
  const Words estimated = of_pixels ? Words{"iou"} : Words{"sensitivity", "specificity", "roc_auc"};
  const auto cell = [](const Json& value) { return value.is_null() ? "" : value.dump(); };
  Words header{"class"};
  for (const std::string& key : estimated)
    header.insert(header.end(), {key, key + "_low", key + "_high"});
  header.insert(header.end(), plain.begin(), plain.end());
  std::string text = trainer::csv_line(header);
  for (Json one : verdict.at("classes")) {
    Words cells{one["name"].get<std::string>()};
    for (const std::string& key : estimated) {
      Json ends = one[key + "_interval"];
      cells.insert(cells.end(), {cell(one[key]), cell(ends[0]), cell(ends[1])});
    }
    for (const std::string& key : plain) cells.push_back(cell(one[key]));
    text += trainer::csv_line(cells);
  }
  return text;
}

}  // namespace frag::workbench
