// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/project_routes.h"

#include <algorithm>
#include <set>
#include <vector>

#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "server/workbench/class_table.h"
#include "server/workbench/corrections.h"
#include "server/workbench/listing.h"
#include "server/workbench/model_files.h"
#include "server/workbench/models.h"
#include "server/workbench/point_counts.h"
#include "server/workbench/query.h"
#include "server/workbench/results.h"
#include "server/workbench/surveyed.h"
#include "server/workbench/training.h"
#include "server/workbench/uploads.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;

// Down to the second level, without what programs have written.
std::vector<std::string> folders_below(const fs::path& root) {
  constexpr std::size_t kMostFolders = 500;
  std::vector<std::string> names{"."};
  for (std::size_t next = 0; next < names.size() && names.size() < kMostFolders; ++next) {
    if (names[next].find('/') != std::string::npos) continue;
    std::error_code unreadable;
    for (const fs::directory_entry& entry :
         fs::directory_iterator(root / names[next], unreadable)) {
      if (!entry.is_directory(unreadable)) continue;
      const std::string name = entry.path().filename();
      if (name.starts_with(".") || name.ends_with(".frag") || !is_utf8(name)) continue;
      names.push_back(next == 0 ? name : names[next] + "/" + name);
    }
  }
  std::sort(names.begin() + 1, names.end());
  return names;
}

Json project_json(Project& project, const std::string& files) {
  return {{"root", project.root().string()},
          {"work", project.work().string()},
          {"files", files},
          {"folders", folders_below(project.root())},
          {"settings", to_json(project.settings())},
          {"models", list_models(project)},
          {"results", list_results(project, "classify")},
          {"tests", list_results(project, "test")},
          {"grid", project.consents().grid_address()},
          {"most_upload", kMostUploadBytes}};
}

Json task_json(const Project& project, const Tasks& tasks) {
  Json task = tasks.describe();
  if (task.is_object() && task["kind"] == "train" && task["state"] == "running")
    task["curves"] = training_curves(project);
  return {{"task", task}};
}

void start_task(Project& project, Tasks& tasks, const Json& asked) {
  const std::vector<std::string> kinds{"train", "open", "test", "classify"};
  const auto kind = json_get<std::string>(asked, "do", "task");
  if (std::ranges::count(kinds, kind) == 0) throw http::HttpError(400, is_none_of(kind, kinds));
  tasks.start([&] {
    const int used = highest_in_results(project, "model");
    if (kind == "train") return prepare_training(project, asked, used);
    return kind == "open" ? prepare_opening(project, asked, used)
                          : prepare_applying(project, asked);
  });
}

Json take_correction(Project& project, const Json& asked) {
  CorrectionTable::Change change{json_get<std::string>(asked, "image", "correction"), {}};
  if (!asked.contains("class") || !asked["class"].is_null())
    change.class_name = json_get<std::string>(asked, "class", "correction");
  CorrectionTable table(project, project.settings());
  table.follow();
  table.change({change});
  return table.classes();
}

Json images_json(Project& project) {
  const Settings settings = project.settings();
  const std::filesystem::path images = below(project.root(), settings.folder);
  const Surveyed surveyed(images, settings);
  Json list = list_images(images, surveyed.settings);
  surveyed.explain(list);
  CorrectionTable table(project, settings);
  table.follow();
  const Corrections corrections = table.classes();
  list["corrections"] = corrections;
  for (std::string& note : table.notes()) list["notes"].push_back(std::move(note));
  constexpr std::size_t kMostColours = 1000;
  std::set<std::string> classes;
  for (const Json& image : list["images"]) classes.insert(image["class"].get<std::string>());
  for (const auto& [image, name] : corrections) classes.insert(name);
  classes.erase("");
  std::vector names(classes.begin(), classes.end());
  names.resize(std::min(names.size(), kMostColours));
  list["colours"] = ClassTable(project).colours(names);
  return list;
}

// Adds a route whose answer is JSON.
template <class Answer>
void add_json(http::Router& router, const char* method, const char* path, Answer answer) {
  router.add(method, path,
             [answer](http::Request& request) { return http::Response::json(answer(request)); });
}

}  // namespace

TaskPlan plan_task(Project& project, const Task& task) {
  if (task.kind == "train") return plan_training(project, task.number);
  return task.kind == "open" ? plan_opening(project, task.number) : plan_applying(project, task);
}

void add_labelling_routes(http::Router& router, Project& project, Labelling& labelling) {
  const auto add = [&router](auto... parts) { add_json(router, parts...); };
  using Asked = const http::Request&;
  add("GET", "/v1/labels", [&](Asked) { return labelling.describe(); });
  add("POST", "/v1/labels", [&](Asked request) { return labelling.label(json_in(request)); });
  add("POST", "/v1/classes",
      [&](Asked request) { return labelling.change_class(json_in(request)); });
  add("POST", "/v1/strokes", [&](Asked request) { return labelling.paint(json_in(request)); });
  add("POST", "/v1/sorting", [&](Asked) { return labelling.sorting(); });
  add("POST", "/v1/preview", [&](Asked request) {
    return labelling.preview(json_get<std::string>(json_in(request), "image", "preview"));
  });
  add("GET", "/v1/results/{number}/points",
      [&](Asked request) { return list_points(project, whole_number_in(request, "number")); });
  add("POST", "/v1/results/{number}/points", [&](Asked request) {
    const Json asked = json_in(request);
    name_point(project, whole_number_in(request, "number"), json_get<int>(asked, "point", "point"),
               json_get<std::string>(asked, "class", "point"));
    return Json::object();
  });
  add("GET", "/v1/results/{number}/count",
      [&](Asked request) { return count_points(project, whole_number_in(request, "number")); });
}

void add_project_routes(http::Router& router, Project& project, Tasks& tasks, Labelling& labelling,
                        const std::string& files) {
  const auto add = [&router](auto... parts) { add_json(router, parts...); };
  using Asked = const http::Request&;
  add("GET", "/v1/project", [&project, files](Asked) { return project_json(project, files); });
  add("POST", "/v1/settings", [&](Asked request) {
    const Settings settings = settings_of(json_in(request), "settings");
    below(project.root(), settings.folder);  // checks it
    project.save(settings);
    labelling.stop_if_starting();
    return to_json(settings);
  });
  add("GET", "/v1/images", [&](Asked) { return images_json(project); });
  add("GET", "/v1/survey", [&](Asked) {
    const Settings settings = project.settings();
    const std::filesystem::path images = below(project.root(), settings.folder);
    return Json{{"pixels", Surveyed(images, settings).about_pixels(images)}};
  });
  add("POST", "/v1/corrections",
      [&](Asked request) { return take_correction(project, json_in(request)); });
  add("GET", "/v1/task", [&](Asked) { return task_json(project, tasks); });
  add("POST", "/v1/task", [&](Asked request) {
    start_task(project, tasks, json_in(request));
    labelling.stop_if_starting();
    return task_json(project, tasks);
  });
  add("POST", "/v1/task/stop", [&](Asked) {
    tasks.stop();
    return task_json(project, tasks);
  });
  add("POST", "/v1/invitation", [&](Asked request) {
    project.consents().take_invitation(
        json_get<Json>(json_in(request), "invitation", "the request"));
    return Json{{"grid", project.consents().grid_address()}};
  });
  add("GET", "/v1/models/{number}",
      [&](Asked request) { return describe_model(project, whole_number_in(request, "number")); });
  add("POST", "/v1/models/{number}", [&](Asked request) {
    name_model(project, whole_number_in(request, "number"),
               json_get<std::string>(json_in(request), "name", "model"));
    return list_models(project);
  });
  add("POST", "/v1/uploads", [&](Asked) {
    return Json{{"upload", begin_upload(project, highest_in_results(project, "upload"))}};
  });
  add("PUT", "/v1/uploads/{number}", [&](Asked request) {
    project.claim();
    receive_file(project, whole_number_in(request, "number"), text_in(request, "name"), request);
    return Json::object();
  });
}

}  // namespace frag::workbench
