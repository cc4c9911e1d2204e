// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/actions/studies.h"

#include <algorithm>
#include <ctime>
#include <map>
#include <set>
#include <vector>

#include "libfrag/base/child_process.h"
#include "libfrag/base/file.h"
#include "libfrag/base/folder_change.h"
#include "libfrag/base/formats/csv_text.h"
#include "libfrag/base/programs.h"
#include "libfrag/base/temporary_folder.h"
#include "libfrag/base/text.h"
#include "libfrag/http/message.h"
#include "libfrag/labels/tables/plate_map.h"
#include "libfrag/labels/tables/table_file.h"
#include "server/workbench/files/uploads.h"
#include "server/workbench/results/point_counts.h"
#include "server/workbench/results/result_tables.h"
#include "server/workbench/tasks/commands.h"
#include "server/workbench/tasks/result_folders.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;
using Words = std::vector<std::string>;

constexpr const char *kOutputOfStudy = "study", *kPlateTable = "plate.csv";

fs::path study_folder(const Project& project, int study) {
  fs::path folder = project.work() / folder_of_task({"study", study});
  if (fs::exists(folder / kAsked)) return folder;
  throw http::HttpError(404, "there is no study " + std::to_string(study) + "; begin a new one");
}

fs::path input_of_study(int result) {
  return folder_of_task({"classify", result}) / kKeptForStudies;
}

fs::path checked_input_of_study(const Project& project, int result) {
  if (fs::exists(project.work() / result_folder(project, result) / kKeptForStudies))
    return input_of_study(result);
  throw http::HttpError(400, "the result " + std::to_string(result) +
                                 " is from an earlier version; measure its images again");
}

fs::path dropped_table(const Project& project, const Json& table) {
  return below(upload_folder(project, json_get<int>(table, "upload", "table")),
               json_get<std::string>(table, "name", "table"));
}

fs::path file_of_table(const Project& project, const Json& table) {
  return table.contains("upload") ? project.work() / dropped_table(project, table)
                                  : below(below(project.root(), project.settings().folder),
                                          json_get<std::string>(table, "name", "table"));
}

Words command_of_study(const Project& project, const Json& asked, const Task& task) {
  const auto results = json_get<std::vector<Json>>(asked, "results", "study");
  if (results.empty()) throw http::HttpError(400, "choose at least one result");
  operations::Table<StudyOptions> table;
  table.take_from_page(asked);
  StudyOptions& options = table.options;
  options.folder = folder_of_task(task) / kOutputOfStudy;
  for (const Json& result : results) {
    const int number = json_get<int>(result, "number", "result");
    const std::string name = json_get_or(result, "name", std::to_string(number), "result");
    options.results.push_back(checked_input_of_study(project, number));
    if (!name.empty()) options.names.push_back(name);
    for (const std::string& image : json_get_or(result, "exclude", Words(), "result"))
      options.exclude.push_back(join({name, image}, "/"));
  }
  if (asked.contains("table")) options.table = dropped_table(project, asked["table"]);
  if (asked.contains("plate")) options.table = folder_of_task(task) / kPlateTable;
  return command_line({"study"}, table, {"--force"});
}

// Also those that it no longer has, since its points may still name their images.
std::set<int> results_ever_in(const Json& study) {
  return json_get_or(study, "ever", std::set<int>(), kAsked);
}

// While the command runs, only it may write this table.
fs::path points_of_study(const Project& project, int study) {
  const fs::path folder = study_folder(project, study);
  fs::path table = folder / kOutputOfStudy / kPointTable;
  if (fs::exists(folder / kDone) && fs::exists(table)) return table;
  throw http::HttpError(409,
                        "these points no longer match the study; press Count points again, which "
                        "keeps the points that you have named");
}

void forget_images_of_points(const fs::path& file, int result) {
  if (!fs::exists(file)) return;
  Json record = read_json(file);
  for (Json& point : record.at("points")) {
    if (point["result"] == input_of_study(result).string())
      point.update({{"image", ""}, {"result", "deleted"}});
  }
  write_json(file, record);
}

}  // namespace

Json list_studies(Project& project) {
  const auto lock = project.lock();
  Json studies = Json::array();
  for (const int number : numbered_in(project.work() / folder_of_kind("study"), kAsked)) {
    const fs::path folder = study_folder(project, number);
    Json& study = studies.emplace_back(read_json(folder / kAsked));
    if (fs::exists(folder / kDone)) study.update(read_json(folder / kDone));
    study["number"] = number;
  }
  return studies;
}

Task prepare_study(Project& project, const Json& asked) {
  const auto lock = project.lock();
  Task task{"study", json_get_or(asked, "study", 0, "task")};
  std::set<int> ever;
  if (task.number == 0) {
    task.number = next_number_in(project.work() / folder_of_kind(task.kind), ".");
  } else {
    ever = results_ever_in(read_json(study_folder(project, task.number) / kAsked));
  }
  command_of_study(project, asked, task);  // checks it
  std::string plate;
  for (const Words& row : json_get_or(asked, "plate", std::vector<Words>(), "study"))
    plate += trainer::csv_line(row);
  for (const Json& result : asked["results"]) {
    ever.insert(result["number"].get<int>());
    pass_classes_to_study(project, result["number"].get<int>());
  }
  Json kept = asked;
  for (const char* key : {"command", "when", "has_new_points"}) kept.erase(key);
  kept["ever"] = ever;
  const fs::path folder = project.work() / folder_of_task(task);
  make_folders(folder);
  fs::remove(folder / kDone);
  write_json(folder / kAsked, kept);
  if (!plate.empty()) write_file_atomic(folder / kPlateTable, plate);
  return task;
}

TaskPlan plan_study(const Project& project, const Task& task) {
  const fs::path folder = study_folder(project, task.number);
  const Words command = command_of_study(project, read_json(folder / kAsked), task);
  const auto finish = [folder, command] {
    write_json(folder / kDone,
               {{"command", command}, {"when", std::time(nullptr)}, {"has_new_points", false}});
  };
  return {command, {}, finish};
}

Json titles_of_design(const Project& project, const Json& table) {
  const fs::path file = file_of_table(project, table);
  const auto rate = [](std::span<const std::string> row) {
    return std::ssize(row) - std::ranges::count(row, "") > 1 ? kCompleteHeader : 0;
  };
  Words titles;
  read_table(read_file(file, kMaxTableBytes), file.filename(), {rate}, [&](const CsvRow& row) {
    if (titles.empty()) titles.assign(row.fields.begin(), row.fields.end());
  });
  std::erase(titles, "");
  if (titles.size() > 1) return titles;
  throw http::HttpError(400, file.filename().string() + " needs two columns with titles; add them");
}

Json plate_map_in_table(const Project& project, const Json& table) {
  const fs::path file = file_of_table(project, table);
  const PlateMap map =
      read_plate_map(read_file(file, kMaxTableBytes), file.filename()).value_or(PlateMap());
  Json all = Json::array();
  for (const auto& [plate, wells] : map.plates) {
    for (const auto& [well, cells] : wells)
      all.push_back({{"plate", plate}, {"well", well.name()}, {"cells", cells}});
  }
  return {{"titles", map.titles}, {"wells", all}};
}

std::string table_of_specimens(const Project& project, int result) {
  const std::string rule = project.settings().recipe().group;
  if (rule.empty()) throw http::HttpError(404, "no specimens are known; name them under Study");
  const TemporaryFolder folder("frag-workbench");
  run_child({installed_program("fragtrain"), "study", checked_input_of_study(project, result),
             "--specimen=" + rule, "-o", folder.path() / kOutputOfStudy},
            project.work());
  return read_file(folder.path() / kOutputOfStudy / "specimens.csv");
}

Json list_points_of_study(Project& project, int study) {
  const auto lock = project.lock();
  const fs::path table = points_of_study(project, study);
  const Json drawn = read_json(table.parent_path() / kPointAnswers).at("points");
  std::map<std::string, int> numbers;
  for (const int number : numbered_in(project.work() / folder_of_kind("classify"), kDone))
    numbers[input_of_study(number)] = number;
  Json points = Json::array();
  for (Json& point : list_points(project, table)) {
    const Json& origin = drawn.at(point["point"].get<std::size_t>() - 1);
    const auto result = numbers.find(origin.value("result", ""));
    if (result == numbers.end()) continue;
    point.update({{"image", origin.at("image")}, {"result", result->second}});
    points.push_back(point);
  }
  return points;
}

void name_point_of_study(Project& project, int study, const Json& asked,
                         const std::string& person) {
  const auto lock = project.lock();
  const auto is_meant = [&](const Json& point) {
    return std::ranges::all_of(Words{"point", "x", "y"}, [&](const std::string& key) {
      return point.at(key) == json_get<double>(asked, key.c_str(), "point");
    });
  };
  const fs::path table = points_of_study(project, study);
  if (std::ranges::none_of(list_points(project, table), is_meant))
    throw http::HttpError(409, "other points were drawn meanwhile; press Count points again");
  project.claim();
  const fs::path record = study_folder(project, study) / kDone;
  Json done = read_json(record);
  done["has_new_points"] = true;
  write_json(record, done);
  name_point(project, table, json_get<int>(asked, "point", "point"),
             json_get<std::string>(asked, "class", "point"), person);
}

// Its record leaves last, so that an interrupted removal can be repeated.
void remove_study(Project& project, int study) {
  const auto lock = project.lock();
  const fs::path folder = study_folder(project, study);
  fs::remove(folder / kDone);
  remove_tree(folder / kOutputOfStudy);
  remove_tree(folder);
}

void remove_from_studies(Project& project, int result) {
  for (const Json& study : list_studies(project)) {
    std::set<int> ever = results_ever_in(study);
    if (ever.erase(result) == 0) continue;
    const fs::path folder = study_folder(project, study["number"].get<int>());
    const fs::path output = folder / kOutputOfStudy;
    fs::remove(folder / kDone);
    if (fs::exists(output)) {
      write_json(output / "study.json", Json::object());  // the command knows its folder by it
      for (const fs::path& file : std::vector<fs::path>(fs::directory_iterator(output), {})) {
        const std::string name = file.filename();
        if (name != "study.json" && name != kPointTable && name != kPointAnswers) remove_tree(file);
      }
      forget_images_of_points(output / kPointAnswers, result);
    }
    Json asked = read_json(folder / kAsked);
    std::erase_if(asked.at("results").get_ref<Json::array_t&>(),
                  [&](const Json& one) { return one.at("number") == result; });
    asked["ever"] = ever;
    write_json(folder / kAsked, asked);
  }
}

void remove_studies_with(Project& project, int result) {
  for (const Json& study : list_studies(project)) {
    if (results_ever_in(study).contains(result)) remove_study(project, study["number"].get<int>());
  }
}

}  // namespace frag::workbench
