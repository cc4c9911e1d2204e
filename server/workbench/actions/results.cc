// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/actions/results.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <ctime>
#include <map>
#include <mutex>
#include <string>

#include "libfrag/base/child_process.h"
#include "libfrag/base/file.h"
#include "libfrag/base/folder_change.h"
#include "libfrag/base/programs.h"
#include "libfrag/base/temporary_folder.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/image_places.h"
#include "libfrag/dataset/recipe/recipe_toml.h"
#include "libfrag/http/message.h"
#include "libfrag/ingest/survey/folder_survey.h"
#include "libfrag/labels/tables/folder_tables.h"
#include "libfrag/labels/tables/named_rows.h"
#include "libfrag/operations/recipe_options.h"
#include "server/workbench/actions/studies.h"
#include "server/workbench/files/offered_folders.h"
#include "server/workbench/files/uploads.h"
#include "server/workbench/labels/reviews.h"
#include "server/workbench/labels/strokes.h"
#include "server/workbench/project/earlier_projects.h"
#include "server/workbench/project/fields.h"
#include "server/workbench/project/models.h"
#include "server/workbench/results/found_objects.h"
#include "server/workbench/results/point_counts.h"
#include "server/workbench/tasks/commands.h"
#include "server/workbench/viewing/shown_image.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;
using Words = std::vector<std::string>;

fs::path images_of_task(const Project& project, const Json& asked) {
  if (!asked.contains("upload")) require_all_folders(project);
  fs::path images = asked.contains("upload")
                        ? upload_folder(project, json_get<int>(asked, "upload", "task"))
                        : below(project.root(), json_get<std::string>(asked, "folder", "task"));
  if (fs::is_directory(project.work() / images)) return images;
  throw http::HttpError(404, "there is no folder " + images.string());
}

using DrawnRing = std::vector<std::array<double, 2>>;

// The GeoJSON for each image that has a region, by the path of its file below `folder`.
std::map<fs::path, Json> files_of_regions(const Json& asked, const fs::path& folder) {
  using Regions = std::map<std::string, std::vector<DrawnRing>>;
  std::map<fs::path, Json> files;
  for (auto& [image, rings] : json_get_or(asked, "regions", Regions(), "task")) {
    Json features = Json::array();
    for (DrawnRing& ring : rings) {
      if (ring.size() < 3)
        throw http::HttpError(400, "a region of " + in_quotes(image) + " needs three corners");
      ring.push_back(ring.front());
      const Json shape{{"type", "Polygon"}, {"coordinates", Json::array({ring})}};
      features.push_back(
          {{"type", "Feature"}, {"geometry", shape}, {"properties", Json::object()}});
    }
    files[below(folder / "regions", image + ".geojson")] = {{"type", "FeatureCollection"},
                                                            {"features", features}};
  }
  return files;
}

// What the page has asked of a prediction whose result is in `folder`, without any output.
PredictOptions asked_of_prediction(const Json& asked, const fs::path& folder) {
  const Json reading = json_get_or(asked, "reading", Json::object(), "task");
  const Words keys(kKeysOfReading.begin(), kKeysOfReading.end());
  for (const auto& [key, text] : reading.items()) {
    if (!std::ranges::contains(keys, key)) throw http::HttpError(400, is_none_of(key, keys));
  }
  operations::Table<PredictOptions> table;
  table.take_from_page(asked);
  table.take_from_page(reading);
  PredictOptions& options = table.options;
  if (options.pixel_size > 0) options.default_pixel_size = 0;
  if (!files_of_regions(asked, folder).empty())
    options.region = folder / "regions/{dir}/{name}.geojson";
  return options;
}

// Only a classifier of pixels must be told; all its classes but the background are objects. Returns
// whether there will be objects.
bool separate_objects(const Json& facts, const Json& asked, PredictOptions& options) {
  const Json unit = facts.value(Json::json_pointer("/verdict/unit"), Json());
  if (unit != "pixel" || !json_get_or(asked, "objects", false, "task")) return unit == "object";
  options.separate = facts.at("classes").get<Words>();
  if (std::erase_if(options.separate, is_background) == 0)
    throw http::HttpError(400, "only a model with a class named background can count objects");
  return true;
}

Words command_to_predict(const fs::path& model, const fs::path& images, PredictOptions options,
                         const Words& flags = {}) {
  if (options.separate.empty()) options.least_area = 0;
  return command_line({"predict", model, images}, operations::Table(std::move(options)), flags);
}

// With the outputs that suit the kind of model.
PredictOptions options_to_classify(const Json& facts, const Json& asked, const fs::path& folder) {
  const Json verdict = facts.at("verdict").is_object() ? facts["verdict"] : Json::object();
  PredictOptions options = asked_of_prediction(asked, folder);
  options.table = folder / "classes.csv";
  options.result_folder = folder / kKeptForStudies;
  if (verdict.value("unit", "") == "group") {
    if (facts.at("views").value("group", "").empty()) options.group = "([^/]+)/[^/]*$";
    return options;
  }
  options.outline_folder = folder / "outlines";
  options.outline_form = "regions";
  if (separate_objects(facts, asked, options)) {
    options.objects_table = folder / kObjectTable;
    options.map_folder = folder / kMapsOfResult;
  } else if (verdict.value("unit", "") == "pixel") {
    options.points_table = folder / kPointTable;
    options.points = kDrawnPoints;
    options.map_folder = folder / kMapsOfResult;
  } else {
    options.shares = json_get_or(asked, "shares", true, "task");
  }
  return options;
}

// The second folder has its classes and groups as the project has, or else in folders.
RecipeKeys labels_to_test(const Project& project, const fs::path& images) {
  const Recipe recipe = project.settings().recipe();
  const LabelRule& rule = recipe.labels;
  RecipeKeys keys;
  if (!recipe.group.empty()) keys.emplace_back("group", recipe.group);
  if (rule.from == LabelsFrom::path) keys.emplace_back("labels", rule.expression);
  if (rule.from != LabelsFrom::csv) return keys;
  std::string table;
  for (const std::string& one : split_text(own_name_of_table(rule.file), '|')) {
    const std::string name = names_several_tables(rule.file) ? one.substr(one.find('/') + 1) : one;
    if (fs::exists(project.work() / images / name)) table = name;
  }
  if (table.empty()) return keys;
  Words columns;
  for (const auto& [role, title] : rule.columns) columns.push_back(role + "=" + title);
  keys.emplace_back("labels", table);
  if (!columns.empty()) keys.emplace_back("columns", join(columns, ","));
  return keys;
}

Words command_to_apply(Project& project, const Json& asked, const Task& task, bool trusts) {
  const fs::path model = model_folder(project, json_get<int>(asked, "model", "task"));
  const fs::path images = images_of_task(project, asked), folder = folder_of_task(task);
  project.consents().check_module(project.work() / model, trusts);
  if (task.kind != "test") {
    return project.on_device(command_to_predict(
        model, images, options_to_classify(facts_of_model(project.work() / model), asked, folder),
        {"--skip-bad", "--json"}));
  }
  operations::Reporting options{{.test = {.labels = labels_to_test(project, images)}},
                                folder / "report.html"};
  if (const double size = json_get_or(asked, "pixel_size", 0.0, "task"); size != 0)
    options.test.labels.emplace_back("pixel_size", Json(size).dump());
  return project.on_device(
      command_line({"report", model, images}, operations::Table(options), {"--json"}));
}

void write_label_values(const Json& found, bool has_regions, const fs::path& file) {
  NamedRows table({}, {"value", "class"});
  for (const Json& value : found.at("label_values"))
    table.rows.push_back(
        {value.dump(), found.at("classes").at(table.rows.size()).get<std::string>()});
  int outside = 255;  // the highest value that no class has, as in predict
  while (std::ranges::count(found["label_values"], Json(outside)) > 0) --outside;
  if (has_regions) table.rows.push_back({std::to_string(outside), "(outside the region)"});
  table.write(file);
}

Task task_to_resume(Project& project, const Json& asked) {
  Task task{json_get<std::string>(asked, "do", "task"), json_get<int>(asked, "resume", "task")};
  const fs::path folder = project.work() / folder_of_task(task);
  if (!fs::exists(folder / kAsked) || fs::exists(folder / kDone))
    throw http::HttpError(
        404, "this task has kept no work to resume; choose the images and start it again");
  command_to_apply(project, read_json(folder / kAsked), task,
                   json_get_or(asked, "trust", false, "task"));  // checks it
  return task;
}

// Of a slide, the part around that pixel which the model sees as 2,048 pixels.
std::optional<Box> part_to_map(const PageInfo& page, const Recipe& recipe, const Json& asked) {
  constexpr double kEdge = 2048;
  if (static_cast<double>(page.width * page.height) <= kMostStrokePixels) return std::nullopt;
  const double size = recipe.pixel_size > 0 ? recipe.pixel_size : page.micrometres_per_pixel;
  const std::int64_t edge =
      std::llround(kEdge * std::max(1.0, size > 0 ? recipe.micrometres_per_pixel / size : 1));
  const auto [x, y] = json_get_or(asked, "at", std::array{page.width / 2, page.height / 2}, "task");
  const std::int64_t width = std::min(edge, page.width), height = std::min(edge, page.height);
  return Box{std::clamp(x, width / 2, page.width - width + width / 2) - width / 2,
             std::clamp(y, height / 2, page.height - height + height / 2) - height / 2, width,
             height};
}

}  // namespace

Json outlines_by_model(Project& project, Json asked) {
  static std::mutex one_at_a_time;
  const std::lock_guard lock(one_at_a_time);
  const fs::path model =
      project.work() / model_folder(project, json_get<int>(asked, "model", "task"));
  project.consents().check_module(model);
  const Settings settings = project.settings();
  const fs::path images = project.work() / images_of_task(project, asked);
  const auto name = json_get<std::string>(asked, "image", "task");
  fs::path image = below(images, name);
  const auto number = static_cast<std::uint32_t>(settings.recipe().page.value_or(0));
  const ShownImage shown(field_of(images, name, settings), number, settings.recipe());
  if (shown.file().pages() > 1 && !settings.recipe().page)
    throw Error(Errc::bad_input, name + " has several pages; choose one under Images, Advanced");

  const TemporaryFolder scratch("frag-workbench");
  const fs::path linked = scratch.path() / "images", outlines = scratch.path() / "outlines";
  // Its other channels may lie in other folders.
  if (!link_field(images, name, settings, linked).channel_files.empty()) image = linked;
  asked.erase("regions");
  PredictOptions options = asked_of_prediction(asked, {});
  options.outline_folder = outlines;
  options.outline_form = "regions";
  separate_objects(facts_of_model(model), asked, options);
  Json answer{{"state", "ready"}, {"box", nullptr}};
  if (const std::optional<Box> box = part_to_map(shown.info(), settings.recipe(), asked)) {
    const std::int64_t x = box->x - shown.info().origin_x, y = box->y - shown.info().origin_y;
    const Json ring{
        {x, y}, {x + box->width, y}, {x + box->width, y + box->height}, {x, y + box->height}};
    const Json regions{{"regions", {{name, Json::array({ring})}}}};
    write_json(scratch.path() / "region.geojson", files_of_regions(regions, {}).begin()->second);
    options.region = "region.geojson";
    answer["box"] = {box->x, box->y, box->width, box->height};
  }
  Words command = project.on_device(command_to_predict(model, image, std::move(options)));
  command.front() = installed_program(command.front());
  run_child(command, scratch.path());
  forget_place(PlaceKind::maps, outlines);
  for (const fs::directory_entry& file : fs::directory_iterator(outlines)) {
    if (file.path().extension() == ".geojson") answer["outlines"] = read_json(file);
  }
  if (answer.contains("outlines")) return answer;
  throw http::HttpError(400, "this model draws no map");
}

Json options_of_reading() {
  Json options = Json::array();
  for (const RecipeKey& key : recipe_keys()) {
    if (std::ranges::contains(kKeysOfReading, key.name))
      options.push_back({{"key", key.name}, {"help", key.help}});
  }
  return options;
}

Words images_to_apply_to(const Project& project, const Json& asked) {
  Json keys = Json::object();
  if (const Json own = project.settings().keys; own.contains("channel_files"))
    keys["channel_files"] = own["channel_files"];
  Words notes;
  return unlabelled_images(project.work() / images_of_task(project, asked),
                           AskedRecipe::of_toml(keys_to_toml(keys)), notes);
}

Words command_for_maps(Project& project, int number, const fs::path& folder) {
  const Json asked = describe_result(project, number);
  const fs::path model = model_folder(project, json_get<int>(asked, "model", "task"));
  project.consents().check_module(project.work() / model);
  PredictOptions options = asked_of_prediction(asked, result_folder(project, number));
  options.map_folder = folder;
  return project.on_device(command_to_predict(model, images_of_task(project, asked),
                                              std::move(options), {"--skip-bad"}));
}

Task prepare_applying(Project& project, const Json& asked) {
  if (asked.contains("resume")) return task_to_resume(project, asked);
  Task task{json_get<std::string>(asked, "do", "task")};
  task.number = next_number_in(project.work() / folder_of_kind(task.kind), kDone);
  command_to_apply(project, asked, task, json_get_or(asked, "trust", false, "task"));  // checks it
  const fs::path folder = project.work() / folder_of_task(task);
  remove_tree(folder);  // of a task that did not succeed
  make_folders(folder);
  for (const auto& [file, outlines] : files_of_regions(asked, folder)) {
    make_folders(file.parent_path());
    write_json(file, outlines);
  }
  Json kept = asked;
  // If so, a correction of the project's scale also holds for these images.
  kept["has_project_scale"] =
      json_get_or(asked, "pixel_size", 0.0, "task") == project.settings().recipe().pixel_size;
  write_json(folder / kAsked, kept);
  return task;
}

TaskPlan plan_applying(Project& project, const Task& task) {
  const fs::path folder = project.work() / folder_of_task(task);
  Json asked = read_json(folder / kAsked);
  const Words command = command_to_apply(project, asked, task, false);
  asked["command"] = command;
  if (!fs::exists(folder / kDone)) fs::remove(folder / kPointTable);  // it has no class yet
  const fs::path data = folder / (task.kind == "test" ? "verdict.json" : "classes.json");
  return {command, data,
          [folder, data, asked] {
            const Json found = read_json(data);
            Json done = asked;
            if (found.contains("images")) done["images"] = found["images"].size();
            if (found.contains("label_values"))
              write_label_values(found, !asked.value("regions", Json()).empty(),
                                 folder / kLabelValues);
            if (const int earlier = json_get_or(asked, "again", 0, "task"); earlier > 0)
              carry_points(folder.parent_path() / std::to_string(earlier), folder);
            done["when"] = std::time(nullptr);
            write_json(folder / kDone, done);
          },
          !asked.contains("upload")};
}

void remove_result(Project& project, int number) {
  const auto lock = project.lock();
  project.claim();
  const Json upload = describe_result(project, number).value("upload", Json());
  bool is_needed = upload.is_null() || has_reviews_in_upload(project, upload.get<int>()) ||
                   has_strokes_in_upload(project, upload.get<int>());
  const fs::path folder = project.work() / result_folder(project, number);
  remove_from_studies(project, number);
  fs::remove(folder / kDone);
  remove_tree(folder);
  for (const char* kind : {"classify", "test"}) {
    for (const Json& other : list_results(project, kind))
      is_needed = is_needed || other.value("upload", Json()) == upload;
  }
  if (is_needed) return;
  for (const int other : numbered_in(folder.parent_path(), kAsked)) {
    const fs::path stopped = folder.parent_path() / std::to_string(other);
    if (read_json(stopped / kAsked).value("upload", Json()) == upload) remove_tree(stopped);
  }
  remove_tree(project.work() / kUploads / upload.dump());
}

}  // namespace frag::workbench
