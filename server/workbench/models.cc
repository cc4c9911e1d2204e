// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/models.h"

#include <algorithm>
#include <cstdint>
#include <ctime>
#include <string>
#include <vector>

#include "libfrag/base/file.h"
#include "libfrag/http/message.h"
#include "libfrag/labels/csv.h"
#include "libfrag/recipe/recipe_toml.h"
#include "server/workbench/label_sheet.h"
#include "server/workbench/surveyed.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;

constexpr const char* kTraining = "training";
constexpr const char* kModels = "models";
constexpr const char* kMade = "made.json";  // what a model was made from

// Rows of texts, the header first, cut to `most` columns; null without the file.
Json rows_in(const fs::path& file, std::size_t most = SIZE_MAX) {
  if (!fs::exists(file)) return nullptr;
  const std::string text = read_file(file);
  Json rows = Json::array();
  read_csv_rows({text}, file.string(), [&](const CsvRow& row) {
    const auto cells = row.fields.first(std::min(most, row.fields.size()));
    rows.push_back(std::vector(cells.begin(), cells.end()));
  });
  return rows;
}

void keep_model(const fs::path& work, int number, Json made) {
  const fs::path folder = work / kModels / std::to_string(number);
  make_folders(folder);
  for (const char* name : {"weights.safetensors", "auto.json", "held-out.csv", "map.csv",
                           "curves.csv", "report.html", "recipe.toml"}) {
    const fs::path file = work / kTraining / name;
    fs::remove(folder / name);
    if (fs::exists(file)) fs::copy_file(file, folder / name);
  }
  if (fs::exists(work / kLabelSheet))
    fs::copy_file(work / kLabelSheet, folder / kLabelSheet, fs::copy_options::overwrite_existing);
  const Json verdict = read_json(folder / "auto.json").at("verdict");
  made["when"] = std::time(nullptr);
  for (const char* key : {"grade", "balanced_accuracy", "items"}) made[key] = verdict.at(key);
  write_json(folder / kMade, made);
}

}  // namespace

Task prepare_training(const Project& project, int used) {
  const Settings settings = project.settings();
  const Corrections corrections = project.corrections();
  const Surveyed surveyed(below(project.root(), settings.folder), settings);
  if (!surveyed.survey.problem.empty())
    throw Error(Errc::bad_input, "it is unclear where the classes are; choose that under Images");
  write_file_atomic(project.work() / "recipe.toml",
                    keys_to_toml(keys_for_training(project, surveyed.settings, corrections)));
  write_json(project.work() / kMade, {{"settings", to_json(settings)},
                                      {"corrections", corrections},
                                      {"splits", surveyed.survey.learned_splits}});
  fs::remove(project.work() / kTraining / "curves.csv");
  return {"train", next_number_in(project.work() / kModels, kMade, used)};
}

TaskPlan plan_training(const Project& project, int number) {
  Json made = read_json(project.work() / kMade);
  const Settings settings = settings_of(json_get<Json>(made, "settings", kMade), kMade);
  std::vector<std::string> command{"fragtrain",   "auto",    below(project.root(), settings.folder),
                                   "-o",          kTraining, "--recipe",
                                   "recipe.toml", "--force", "--skip-bad"};
  if (const std::string splits = json_get_or(made, "splits", std::string(), kMade); !splits.empty())
    command.push_back("--only-split=" + splits);
  if (settings.minutes != Settings().minutes)
    command.insert(command.end(), {"--minutes", Json(settings.minutes).dump()});
  if (settings.from_scratch) {
    command.emplace_back("--from-scratch");
  } else if (!settings.encoder.empty()) {
    command.push_back("--from=" + settings.encoder);
  }
  command = project.on_device(std::move(command));
  made["command"] = command;
  return {command, {}, [work = project.work(), number, made] { keep_model(work, number, made); }};
}

fs::path model_folder(const Project& project, int number) {
  fs::path folder = fs::path(kModels) / std::to_string(number);
  if (!fs::exists(project.work() / folder / kMade))
    throw http::HttpError(404, "there is no model " + std::to_string(number) + "; train one first");
  return folder;
}

Json list_models(const Project& project) {
  Json models = Json::array();
  for (const int number : numbered_in(project.work() / kModels, kMade)) {
    models.push_back(read_json(project.work() / model_folder(project, number) / kMade));
    models.back()["number"] = number;
  }
  return models;
}

Json describe_model(const Project& project, int number) {
  constexpr std::size_t kBeforeProbabilities = 6;
  const fs::path folder = project.work() / model_folder(project, number);
  Json model = read_json(folder / "auto.json");
  model["held_out"] = rows_in(folder / "held-out.csv", kBeforeProbabilities);
  model["map"] = rows_in(folder / "map.csv");
  model["curves"] = rows_in(folder / "curves.csv");
  return model;
}

Json training_curves(const Project& project) {
  try {
    return rows_in(project.work() / kTraining / "curves.csv");
  } catch (const Error&) {
    return nullptr;  // it has just been moved
  }
}

}  // namespace frag::workbench
