// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/actions/labelling.h"

#include <algorithm>
#include <utility>

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/base/folder_change.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/recipe/recipe_toml.h"
#include "libfrag/http/message.h"
#include "libfrag/labels/file_walk.h"
#include "libfrag/report/html.h"
#include "server/workbench/actions/renaming.h"
#include "server/workbench/labels/corrections.h"
#include "server/workbench/labels/reviews.h"
#include "server/workbench/project/class_table.h"
#include "server/workbench/project/models.h"
#include "server/workbench/results/result_tables.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;

constexpr const char* kLabelling = "labelling";

std::string in_labelling(const std::string& name) {
  return fs::path(kLabelling) / name;
}

std::string digest_of_files(const fs::path& folder) {
  Xxh3 digest;
  for (const std::string& name : walk_folder(folder).files)
    digest.update(name + stamp_of(folder / name));
  return digest.hex();
}

// Whether the next training would read this class from the names of the files, or from a table.
bool is_class_of_files(Project& project, const std::string& name) {
  const Settings settings = project.settings();
  return settings.own.empty() &&
         std::ranges::contains(settings.scan(below(project.root(), settings.folder)).files, name,
                               &LabelledFile::class_name);
}

Stroke stroke_in(const Json& asked, const std::map<std::string, std::uint8_t>& values) {
  constexpr double kLargestRadius = 8192;
  Stroke stroke{.image = json_get<std::string>(asked, "image", "stroke"),
                .radius = json_get<double>(asked, "radius", "stroke"),
                .points = json_get<decltype(Stroke::points)>(asked, "points", "stroke")};
  if (stroke.points.empty() || stroke.radius < 0.5 || stroke.radius > kLargestRadius)
    throw http::HttpError(400, "a stroke needs points, and a radius of 0.5 to 8,192");
  const auto name = json_get<std::string>(asked, "class", "stroke");
  if (name.empty()) return stroke;
  if (!values.contains(name))
    throw http::HttpError(404, "there is no class " + in_quotes(name) + " to paint; add it");
  stroke.value = values.at(name);
  return stroke;
}

}  // namespace

Labelling::Labelling(Project& project)
    : project_(project),
      brush_(project),
      sorter_(project.work(), in_labelling("sort")),
      painter_(project.work(), in_labelling("paint")) {}

Json Labelling::state() {
  const auto lock = project_.lock();
  const Settings settings = project_.settings();
  const LabelHistory history = labels_to_sort(project_);
  const CorrectionTable labels(project_, settings.with_own(kOwnImages));
  ClassTable classes(project_);
  std::vector<std::string> sorted = classes.named(kOwnImages), stroke_notes;
  Json rows = Json::array();
  for (const auto& [name, label] : history) {
    rows.push_back({{"name", name}, {"class", label.class_name}, {"how", label.how}});
    if (!label.class_name.empty() && !std::ranges::contains(sorted, label.class_name))
      sorted.push_back(label.class_name);
  }
  Json colours = classes.colours(sorted);
  colours.update(classes.colours(classes.named(kOwnPixels)));
  const std::vector<std::string> painted = follow_strokes(project_, settings.folder, stroke_notes);
  return {{"settings", to_json(settings)},
          {"colours", std::move(colours)},
          {"sort",
           {{"classes", sorted},
            {"labels", std::move(rows)},
            {"authors", labels.authors()},
            {"has_proposals", fs::exists(project_.work() / kProposals)},
            {"notes", labels.notes()}}},
          {"paint",
           {{"classes", classes.named(kOwnPixels)},
            {"values", classes.values()},
            {"painted", painted},
            {"measured", measured_images(project_, settings.folder)},
            {"stamp", stamp_of_strokes(project_)},
            {"authors", painters_of_images(project_)},
            {"notes", stroke_notes}}}};
}

Json Labelling::describe() {
  const Settings settings = project_.settings().with_own(kOwnImages);
  Json json = state();
  json["images"] = Json::array();
  for (const LabelledFile& entry : settings.scan(below(project_.root(), settings.folder)).files)
    json["images"].push_back(entry.name);
  return json;
}

// A user who labels means to train with that.
void Labelling::use_own(const char* kind) {
  const auto lock = project_.lock();
  if (const Settings settings = project_.settings(); settings.own != kind)
    project_.save(settings.with_own(kind));
}

void Labelling::remove_class(const std::string& own, const std::string& name) {
  ClassTable classes(project_);
  bool is_used = false;
  if (own == kOwnPixels) {
    std::vector<std::string> notes;
    is_used = painted_values(project_, follow_strokes(project_, ".", notes))
                  .contains(classes.values()[name]);
  } else {
    const Corrections labels =
        CorrectionTable(project_, project_.settings().with_own(kOwnImages)).classes();
    is_used = std::ranges::count(labels, name, &Corrections::value_type::second) > 0;
    if (has_reviews_of(project_, name))
      throw http::HttpError(
          409,
          in_quotes(name) + " has reviewed predictions; change them under Results, or rename it");
  }
  if (is_used)
    throw http::HttpError(409, in_quotes(name) + " has labels; change them first, or rename it");
  classes.remove(own, name);
}

void Labelling::rename_class(const std::string& own, const std::string& from,
                             const std::string& to) {
  if (own == kOwnImages && is_class_of_files(project_, from))
    throw http::HttpError(
        409, in_quotes(from) + " is a class of your folders or your table; rename it there");
  ClassTable(project_).rename(own, from, to);
  if (own == kOwnImages) {
    CorrectionTable(project_, project_.settings().with_own(kOwnImages)).rename(from, to);
    if (project_.settings().own.empty())  // a review may have given that class to a labelled image
      CorrectionTable(project_, project_.settings()).rename(from, to);
    const std::string reviews = digest_of_reviews(project_);
    rename_in_reviews(project_, from, to);
    // A model that had learned all reviews still has.
    for (const Json& model : list_models(project_)) {
      if (reviews.empty() || model.value("reviews", "") != reviews) continue;
      const fs::path file =
          project_.work() / model_folder(project_, model["number"].get<int>()) / kMade;
      Json made = read_json(file);
      made["reviews"] = digest_of_reviews(project_);
      write_json(file, made);
    }
    Settings settings = project_.settings();
    std::ranges::replace(settings.ignored, from, to);
    if (settings.own == own) project_.save(settings);
  }
  rename_in_outputs(project_, own, from, to);
}

Json Labelling::change_class(const Json& asked) {
  const auto own = json_get<std::string>(asked, "of", "class");
  if (own != kOwnImages && own != kOwnPixels)
    throw http::HttpError(400, is_none_of(own, {kOwnImages, kOwnPixels}));
  const auto from = json_get_or(asked, "from", std::string(), "class");
  const auto to = json_get<std::string>(asked, "to", "class");
  const auto lock = project_.lock();
  if (own == kOwnPixels && project_.settings().per == "object" && is_background(from) &&
      !is_background(to))
    throw http::HttpError(409,
                          "counting needs a class named background, so this one cannot be renamed");
  if (from.empty()) {
    ClassTable(project_).add(own, checked_class(to));
  } else if (to.empty()) {
    remove_class(own, from);
  } else {
    rename_class(own, from, checked_class(to));
  }
  return state();
}

Json Labelling::label(const Json& asked, const std::string& person) {
  const Settings settings = project_.settings().with_own(kOwnImages);
  std::vector<CorrectionTable::Change> changes;
  for (const Json& one : json_get<std::vector<Json>>(asked, "labels", "labels")) {
    CorrectionTable::Change& change = changes.emplace_back();
    change.image = json_get<std::string>(one, "image", "label");
    if (!json_get<Json>(one, "class", "label").is_null())
      change.class_name = json_get<std::string>(one, "class", "label");
    change.how = json_get_or(one, "how", std::string(), "label");
  }
  CorrectionTable table(project_, settings);
  table.follow();
  table.change(changes, person);
  if (!table.classes().empty() || changes.empty()) {
    use_own(kOwnImages);
  } else if (project_.settings().own == kOwnImages) {  // the last label was taken back
    project_.save(project_.settings().without_own());
  }
  return state();
}

Json Labelling::paint(const Json& asked, const std::string& person) {
  const auto lock = project_.lock();
  std::vector<std::string> notes;
  follow_strokes(project_, project_.settings().folder, notes);
  Json number;
  if (asked.contains("undo")) {
    brush_.undo(json_get<std::uint64_t>(asked, "undo", "stroke"));
  } else {
    number = brush_.paint(stroke_in(asked, ClassTable(project_).values()), person);
    use_own(kOwnPixels);
  }
  Json json = state();
  json["stroke"] = number;
  return json;
}

AssistantPlan Labelling::plan(const Settings& settings, const char* name) {
  const fs::path images = below(project_.root(), settings.folder);
  const std::string recipe_file = in_labelling(std::string(name) + ".toml");
  Json keys = settings.keys_to_learn();
  keys.erase("labels");
  keys.erase("group");
  const std::string recipe = keys_to_toml(keys);
  std::vector<std::string> command{"fragtrain",        name,       images,      "-o",
                                   in_labelling(name), "--recipe", recipe_file, "--serve"};
  if ((settings.from_scratch || settings.paints_objects()) && name == std::string_view("paint")) {
    command.emplace_back("--from-scratch");
  } else if (const std::string from = project_.encoder(settings); !from.empty()) {
    command.push_back("--from=" + from);
  }
  return {.command = project_.on_device(std::move(command)),
          .inputs = recipe + digest_of_files(images),
          .before_start =
              [this, recipe_file, recipe] {
                project_.claim();
                make_folders(project_.work() / kLabelling);
                write_file_atomic(project_.work() / recipe_file, recipe);
              },
          .before_question = [] {},
          .after_answer = [](Json&) {}};
}

Json Labelling::sorting() {
  const Settings settings = project_.settings().with_own(kOwnImages);
  const std::string labels = in_labelling("labels.csv");
  AssistantPlan asked = plan(settings, "sort");
  asked.command.insert(asked.command.end(), {"--labels", labels});
  asked.before_question = [&] {
    write_label_history(project_.work() / labels, labels_to_sort(project_));
  };
  return sorter_.ask(asked, "");
}

Json Labelling::preview(const Json& question) {
  std::string line = json_get<std::string>(question, "image", "preview") + "\t";
  if (question.contains("at")) {
    const auto [x, y] = json_get<std::array<std::int64_t, 2>>(question, "at", "preview");
    line += std::to_string(x) + "," + std::to_string(y);
  }
  const Settings settings = project_.settings().with_own(kOwnPixels);
  AssistantPlan asked = plan(settings, "paint");
  for (const auto& [name, value] : ClassTable(project_).values()) {
    if (!settings.paints_objects() || !is_background(name)) continue;
    asked.command.push_back("--background=" + std::to_string(value));
    if (settings.least_area > 0)
      asked.command.push_back("--least-area=" + std::to_string(settings.least_area));
    break;
  }
  std::string strokes = pattern_of_strokes(project_, settings.folder);
  if (const auto measured = measured_images(project_, settings.folder); !measured.empty()) {
    const fs::path joined = project_.work() / kLabelling / kJoinedImages;
    strokes = pattern_of_joined_strokes();
    asked.inputs += std::exchange(asked.command.at(2), joined.string()) + join(measured, "\n");
    asked.before_start = [this, joined, folder = settings.folder, first = asked.before_start] {
      first();
      join_measured_images(project_, folder, joined);
    };
  }
  asked.command.insert(asked.command.end(), {"--labels", strokes});
  asked.after_answer = [&](Json& answer) {
    const auto used = answer.value("used", std::array<double, 4>{});
    if (used[2] * used[3] > kMostStrokePixels) has_shown_slide_ = true;
    if (!answer["preview"].is_null())
      answer["preview"] = "data:image/png;base64," +
                          base64(read_file(project_.work() / answer["preview"].get<std::string>()));
  };
  return painter_.ask(asked, line);
}

void Labelling::make_room() {
  stop_if_starting();
  if (has_shown_slide_.exchange(false)) painter_.stop();
}

void Labelling::forget_images() {
  sorter_.stop();
  painter_.stop();
  remove_tree(project_.work() / kLabelling);
}

void Labelling::stop_if_starting() {
  sorter_.stop_if_starting();
  painter_.stop_if_starting();
}

}  // namespace frag::workbench
