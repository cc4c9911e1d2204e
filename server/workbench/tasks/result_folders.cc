// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/tasks/result_folders.h"

#include <algorithm>

#include "libfrag/base/file.h"
#include "libfrag/base/folder_change.h"
#include "libfrag/http/message.h"

namespace frag::workbench {

namespace fs = std::filesystem;

fs::path folder_of_kind(const std::string& kind) {
  if (kind == "study") return "studies";
  return kind == "test" ? "tests" : "results";
}

fs::path folder_of_task(const Task& task) {
  return folder_of_kind(task.kind) / std::to_string(task.number);
}

Json list_results(const Project& project, const std::string& kind) {
  Json results = Json::array();
  for (const int number : numbered_in(project.work() / folder_of_kind(kind), kDone)) {
    results.push_back(read_json(project.work() / folder_of_task({kind, number}) / kDone));
    results.back()["number"] = number;
    results.back()["has_maps"] =
        fs::exists(project.work() / folder_of_task({kind, number}) / kMapsOfResult);
    results.back()["suits_studies"] =
        fs::exists(project.work() / folder_of_task({kind, number}) / kKeptForStudies);
  }
  return results;
}

Json describe_result(const Project& project, int number) {
  return read_json(project.work() / result_folder(project, number) / kDone);
}

void remove_unfinished_results(const Project& project) {
  for (const char* kind : {"classify", "test"}) {
    for (const int number : numbered_in(project.work() / folder_of_kind(kind), ".")) {
      const fs::path folder = project.work() / folder_of_task({kind, number});
      if (!fs::exists(folder / kDone)) remove_tree(folder);
    }
  }
}

int highest_in_results(const Project& project, const char* key) {
  int highest = 0;
  for (const char* kind : {"classify", "test"}) {
    for (const Json& result : list_results(project, kind))
      highest = std::max(highest, json_get_or(result, key, 0, kDone));
  }
  return highest;
}

fs::path result_folder(const Project& project, int number) {
  fs::path folder = folder_of_task({"classify", number});
  if (fs::exists(project.work() / folder / kDone)) return folder;
  throw http::HttpError(404, "there is no result " + std::to_string(number));
}

std::vector<fs::path> files_of_result(const Project& project, int number, const char* folder) {
  const fs::path path = project.work() / result_folder(project, number) / folder;
  if (!fs::exists(path)) throw http::HttpError(404, std::string("this result has no ") + folder);
  std::vector<fs::path> files(fs::directory_iterator(path), {});
  std::ranges::sort(files);
  return files;
}

}  // namespace frag::workbench
