// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/actions/exports.h"

#include <algorithm>
#include <cctype>
#include <map>
#include <string>

#include "libfrag/base/file.h"
#include "libfrag/base/folder_change.h"
#include "libfrag/base/text.h"
#include "libfrag/http/message.h"
#include "server/workbench/actions/results.h"
#include "server/workbench/project/models.h"
#include "server/workbench/tasks/commands.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;

constexpr const char *kExportedFiles = "files", *kExportedText = "README.txt";

fs::path folder_of_export(int number) {
  return fs::path(kExports) / std::to_string(number);
}

// QuPath shows the name of the file in its menu.
std::string stem_of_model(const Project& project, int number) {
  constexpr std::size_t kLongest = 48;
  const Json made = read_json(project.work() / model_folder(project, number) / kMade);
  std::string stem = made.value("name", "").substr(0, kLongest);
  std::ranges::replace_if(
      stem, [](unsigned char one) { return one > 127 || std::isalnum(one) == 0; }, '_');
  return stem.find_first_not_of('_') == std::string::npos ? "model-" + std::to_string(number)
                                                          : stem;
}

std::vector<std::string> command_to_export(Project& project, const Json& asked, int number) {
  static const std::map<std::string, const char*> kEndings{
      {"portable", ".onnx"}, {"qupath", ".json"}, {"bioimageio", ".zip"}};
  const auto form = json_get<std::string>(asked, "form", "task");
  const fs::path files = folder_of_export(number) / kExportedFiles;
  if (form == kMapsOfResult)
    return command_for_maps(project, json_get<int>(asked, "result", "task"), files);
  if (!kEndings.contains(form))
    throw http::HttpError(400,
                          is_none_of(form, {"portable", "qupath", "bioimageio", kMapsOfResult}));
  const int model = json_get<int>(asked, "model", "task");
  project.consents().check_module(project.work() / model_folder(project, model));
  operations::Table<operations::Exporting> table;
  table.take_from_page(asked);
  operations::Exporting& options = table.options;
  options.form = form;
  options.file = files / (stem_of_model(project, model) + kEndings.at(form));
  if (form != "bioimageio") {
    options.authors.clear();
    options.licence.clear();
  }
  return command_line({"export", model_folder(project, model)}, table);
}

}  // namespace

Task prepare_export(Project& project, const Json& asked) {
  constexpr int kKeptExports = 3;
  const int number = next_number_in(project.work() / kExports, ".");
  command_to_export(project, asked, number);  // checks it
  for (const int earlier : numbered_in(project.work() / kExports, ".")) {
    if (earlier <= number - kKeptExports) remove_tree(project.work() / folder_of_export(earlier));
  }
  make_folders(project.work() / folder_of_export(number) / kExportedFiles);
  write_json(project.work() / folder_of_export(number) / kAsked, asked);
  return {"export", number};
}

TaskPlan plan_export(Project& project, int number) {
  const fs::path folder = project.work() / folder_of_export(number);
  const Json asked = read_json(folder / kAsked);
  return {command_to_export(project, asked, number), folder / kExportedText,
          [&project, folder, asked] {
            if (asked["form"] != kMapsOfResult) return write_json(folder / kDone, asked);
            const fs::path maps =
                project.work() / result_folder(project, asked["result"].get<int>()) / kMapsOfResult;
            remove_tree(maps);
            rename_durable(folder / kExportedFiles, maps);
          }};
}

std::vector<fs::path> files_of_export(const Project& project, int number) {
  const fs::path folder = project.work() / folder_of_export(number);
  if (!fs::exists(folder / kDone))
    throw http::HttpError(404, "this export is no longer kept; export the model again");
  std::vector<fs::path> files(fs::directory_iterator(folder / kExportedFiles), {});
  std::ranges::sort(files);
  files.push_back(folder / kExportedText);
  return files;
}

}  // namespace frag::workbench
