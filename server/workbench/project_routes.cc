// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/project_routes.h"

#include <algorithm>
#include <vector>

#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "server/workbench/listing.h"
#include "server/workbench/models.h"
#include "server/workbench/query.h"
#include "server/workbench/results.h"
#include "server/workbench/surveyed.h"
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

Json project_json(const Project& project, const std::string& files) {
  return {{"root", project.root().string()},
          {"work", project.work().string()},
          {"files", files},
          {"folders", folders_below(project.root())},
          {"settings", to_json(project.settings())},

          {"models", list_models(project)},
          {"results", list_results(project)},
          {"most_upload", kMostUploadBytes}};
}

Json task_json(const Project& project, const Tasks& tasks) {
  Json task = tasks.describe();
  if (task.is_object() && task["kind"] == "train" && task["state"] == "running")
    task["curves"] = training_curves(project);
  return {{"task", task}};
}

void start_task(const Project& project, Tasks& tasks, const Json& asked) {
  const auto kind = json_get<std::string>(asked, "do", "task");
  if (kind != "train" && kind != "classify")
    throw http::HttpError(400, is_none_of(kind, {"train", "classify"}));
  tasks.start([&] {
    return kind == "train" ? prepare_training(project, highest_in_results(project, "model"))
                           : prepare_classifying(project, asked);
  });
}

void take_correction(Project& project, const Json& asked) {
  const auto image = json_get<std::string>(asked, "image", "correction");
  below(project.root(), image);  // checks it
  if (asked.contains("class") && asked["class"].is_null())
    return project.correct(image, std::nullopt);
  project.correct(image, json_get<std::string>(asked, "class", "correction"));
}

}  // namespace

TaskPlan plan_task(const Project& project, const Task& task) {
  return task.kind == "train" ? plan_training(project, task.number)
                              : plan_classifying(project, task.number);
}

void add_project_routes(http::Router& router, Project& project, Tasks& tasks,
                        const std::string& files) {
  const auto add = [&router](const char* method, const char* path, auto answer) {
    router.add(method, path,
               [answer](http::Request& request) { return http::Response::json(answer(request)); });
  };
  using Asked = const http::Request&;
  add("GET", "/v1/project", [&project, files](Asked) { return project_json(project, files); });
  add("POST", "/v1/settings", [&project](Asked request) {
    const Settings settings = settings_of(json_in(request), "settings");
    below(project.root(), settings.folder);  // checks it
    project.save(settings);
    return to_json(settings);
  });
  add("GET", "/v1/images", [&project](Asked) {
    const Settings settings = project.settings();
    const std::filesystem::path images = below(project.root(), settings.folder);
    const Surveyed surveyed(images, settings);
    Json list = list_images(images, surveyed.settings);
    surveyed.explain(list);
    list["corrections"] = project.corrections();
    return list;
  });
  add("POST", "/v1/corrections", [&project](Asked request) {
    take_correction(project, json_in(request));
    return Json(project.corrections());
  });
  add("GET", "/v1/task", [&](Asked) { return task_json(project, tasks); });
  add("POST", "/v1/task", [&](Asked request) {
    start_task(project, tasks, json_in(request));
    return task_json(project, tasks);
  });
  add("POST", "/v1/task/stop", [&](Asked) {
    tasks.stop();
    return task_json(project, tasks);
  });
  add("GET", "/v1/models/{number}", [&project](Asked request) {
    return describe_model(project, whole_number_in(request, "number"));
  });
  add("POST", "/v1/uploads", [&project](Asked) {
    return Json{{"upload", begin_upload(project, highest_in_results(project, "upload"))}};
  });
  add("PUT", "/v1/uploads/{number}", [&project](Asked request) {
    project.claim();
    receive_file(project, whole_number_in(request, "number"), text_in(request, "name"), request);
    return Json::object();
  });
}

}  // namespace frag::workbench
