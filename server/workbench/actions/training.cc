// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/actions/training.h"

#include <algorithm>
#include <string>
#include <vector>

#include "libfrag/base/file.h"
#include "libfrag/base/folder_change.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/dataset/recipe/recipe_toml.h"
#include "server/workbench/files/offered_folders.h"
#include "server/workbench/labels/label_sheet.h"
#include "server/workbench/labels/reviews.h"
#include "server/workbench/labels/strokes.h"
#include "server/workbench/project/class_table.h"
#include "server/workbench/project/models.h"
#include "server/workbench/project/surveyed.h"
#include "server/workbench/tasks/commands.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;

constexpr const char* kNetworkOfLastRun = "auto-training/tested.safetensors";
constexpr const char* kKeyOfStoppedRun = "auto-training/command.sha256";

void keep_model(Project& project, int number, Json made) {
  const fs::path folder = project.work() / kModels / std::to_string(number);
  remove_tree(folder);  // of a task that did not succeed
  make_folders(folder);
  const auto keep = [&](const fs::path& file) {
    if (fs::exists(file)) fs::copy_file(file, folder / file.filename());
  };
  for (const char* name : {kModelFile, kTrainedFacts, "held-out.csv", "map.csv", "curves.csv",
                           "report.html", "recipe.toml"})
    keep(project.work() / kTraining / name);
  for (const char* name : {kLabelSheet, kLabelHistory}) keep(project.work() / name);
  finish_model(project, number, std::move(made));
}

// Empty for the usual one.
std::string unit_to_learn(const Settings& settings) {
  if (settings.own == kOwnPixels) return "pixel";
  const bool has_marks = settings.recipe().labels.within_sources();
  return has_marks == (settings.per != "group") ? settings.per : "";
}

bool has_network_of_pixels(const Project& project) {
  const fs::path last = project.work() / kTraining;
  return fs::exists(last / kNetworkOfLastRun) &&
         !(fs::exists(last / kTrainedFacts) &&
           read_json(last / kTrainedFacts).value(Json::json_pointer("/verdict/unit"), Json()) ==
               "object");
}

}  // namespace

Task prepare_training(Project& project, const Json& asked, int used) {
  const Settings settings = project.settings();
  require_all_folders(project);
  if (const double most = project.terms().task_minutes;
      most > 0 && settings.minutes > std::max(most, Settings().minutes)) {
    throw Error(Errc::bad_input, "the operator allows a task at most " + format_seconds(60 * most) +
                                     "; give the training fewer minutes");
  }
  const Surveyed surveyed(below(project.root(), settings.folder), settings);
  if (!surveyed.survey.problem.empty())
    throw Error(Errc::bad_input,
                "it is unclear where the classes are, or which images belong together; answer the "
                "question under Images");
  const bool on_grid = json_get_or(asked, "grid", false, "task");
  if (on_grid) project.consents().invitation_file();  // checks it
  const bool was_seen = std::ranges::any_of(
      list_models(project), [](const Json& made) { return !made.contains("file"); });
  CorrectionTable table(project, settings);
  table.follow();
  const TrainingInput input = input_for_training(project, surveyed.settings, table, was_seen);
  // The page has asked about tables and folders that the labels leave unused, so `auto` must not.
  Json keys{{"group", ""}, {"split", "train"}};
  keys.update(input.keys);
  write_file_atomic(project.work() / "recipe.toml", keys_to_toml(keys));
  const std::string title = json_get_or(asked, "title", project.root().filename().string(), "task");
  // A stopped training goes on only with the same options, and may have left a network itself.
  const bool was_stopped = fs::exists(project.work() / kTraining / kKeyOfStoppedRun) &&
                           fs::exists(project.work() / kMade);
  const bool warm_start = was_stopped ? read_json(project.work() / kMade).value("warm_start", false)
                                      : has_network_of_pixels(project);
  write_json(project.work() / kMade, {{"warm_start", warm_start},
                                      {"settings", to_json(settings)},
                                      {"corrections", table.classes()},
                                      {"joined", input.is_joined},
                                      {"reviews", digest_of_reviews(project)},
                                      {"strokes", stamp_of_strokes(project)},
                                      {"title", one_line(title, kLongestModelName)},
                                      {"grid", on_grid}});
  fs::remove(project.work() / kTraining / "curves.csv");
  return {"train", next_number_in(project.work() / kModels, kMade, used)};
}

TaskPlan plan_training(Project& project, int number) {
  Json made = read_json(project.work() / kMade);
  const Settings settings = settings_of(json_get<Json>(made, "settings", kMade), kMade);
  const fs::path images = json_get_or(made, "joined", false, kMade)
                              ? project.work() / kJoinedImages
                              : below(project.root(), settings.folder);
  const std::string unit = unit_to_learn(settings);
  const bool is_quick = settings.paints_objects();
  const bool on_grid = json_get_or(made, "grid", false, kMade) && !is_quick;
  const bool has_network = unit == "pixel" && !is_quick && (settings.network || on_grid);
  TrainOptions options{.places = {images},
                       .output = kTraining,
                       .recipe = "recipe.toml",
                       .per = unit,
                       .force = true,
                       .from_scratch = settings.from_scratch || is_quick,
                       .frozen = unit == "pixel" && !has_network,
                       .title = json_get_or(made, "title", std::string(), kMade),
                       .warm_start = has_network && json_get_or(made, "warm_start", false, kMade),
                       .workers_only = on_grid};
  if (fs::exists(project.work() / kLabelHistory)) options.history = kLabelHistory;
  if (fs::exists(project.work() / kClassTable)) options.colours = kClassTable;
  // With minutes, it trains a network also where it would not by itself.
  if (has_network || settings.minutes != Settings().minutes) options.minutes = settings.minutes;
  if (on_grid) options.invitation = project.consents().invitation_file();
  std::vector<std::string> encoders;
  if (!options.from_scratch && unit != "object") {
    options.from = project.encoder(settings);
    encoders.emplace_back(kForImages);
  }
  if (!options.from_scratch && (has_network || unit == "object")) encoders.emplace_back(kForMaps);
  const std::vector<std::string> command =
      project.on_device(command_line({"auto"}, operations::Table(options), {"--skip-bad"}));
  made["command"] = command;
  return {
      command, {}, [&project, number, made] { keep_model(project, number, made); }, true, encoders};
}

Json training_curves(const Project& project) {
  try {
    return rows_in(project.work() / kTraining / "curves.csv");
  } catch (const Error&) {
    return nullptr;  // it has just been moved
  }
}

}  // namespace frag::workbench
