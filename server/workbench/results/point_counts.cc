// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/results/point_counts.h"

#include <algorithm>

#include "libfrag/base/child_process.h"
#include "libfrag/base/file.h"
#include "libfrag/base/programs.h"
#include "libfrag/base/temporary_folder.h"
#include "libfrag/base/text.h"
#include "libfrag/http/message.h"
#include "libfrag/labels/tables/named_rows.h"
#include "libfrag/report/html.h"
#include "server/workbench/tasks/result_folders.h"

namespace frag::workbench {

std::filesystem::path file_of_points(const Project& project, int result) {
  std::filesystem::path file = project.work() / result_folder(project, result) / kPointTable;
  if (std::filesystem::exists(file)) return file;
  throw http::HttpError(404, "a point count needs a model that maps areas; train one under Paint");
}

Json list_points(Project& project, const std::filesystem::path& file) {
  const auto lock = project.lock();
  NamedRows table(file, {"point", "x", "y", "class"}, {"image"});
  const auto number = [&](const NamedRows::Row& row, const char* title) {
    return parse_number(table.cell(row, title)).value_or(0);
  };
  std::ranges::sort(table.rows, {},
                    [&](const NamedRows::Row& row) { return number(row, "point"); });
  Json points = Json::array();
  for (const NamedRows::Row& row : table.rows) {
    points.push_back({{"point", number(row, "point")},
                      {"image", table.cell(row, "image")},
                      {"x", number(row, "x")},
                      {"y", number(row, "y")},
                      {"class", table.cell(row, "class")}});
  }
  return points;
}

void name_point(Project& project, const std::filesystem::path& file, int point,
                const std::string& name, const std::string& person) {
  const auto lock = project.lock();
  auto names = json_get<std::vector<std::string>>(read_json(file.parent_path() / kPointAnswers),
                                                  "classes", "the points");
  names.insert(names.end(), {"other", "?"});
  if (!name.empty() && !std::ranges::contains(names, name))
    throw http::HttpError(400, is_none_of(name, names));
  NamedRows table(file, {"point", "x", "y", "class"}, project.with_author({}));
  const auto row = std::ranges::find_if(table.rows, [&](const NamedRows::Row& one) {
    return parse_number(table.cell(one, "point")) == point;
  });
  if (row == table.rows.end())
    throw http::HttpError(404, "there is no point " + std::to_string(point));
  table.cell(*row, "class") = name;
  if (project.is_shared()) table.cell(*row, kAuthor) = person;
  project.claim();
  table.write(file);
}

Json count_points(const Project& project, int result) {
  const std::string said = run_child(
      {installed_program("fragtrain"), "count", file_of_points(project, result), "--json"},
      project.work());
  return parse_json(said.substr(("\n" + said).find("\n{")), "the count");  // its notes come first
}

std::string table_of_count(const Project& project, int result) {
  const TemporaryFolder folder("frag-workbench");
  const std::filesystem::path table = folder.path() / "count.csv";
  run_child({installed_program("fragtrain"), "count", file_of_points(project, result), "-o", table},
            project.work());
  return read_file(table);
}

std::string report_of_count(const Project& project, int result) {
  const Json count = count_points(project, result);
  const auto percent = [](const Json& share) {
    return share.is_null() ? "-" : format_fixed(100 * share.get<double>(), 1);
  };
  std::vector<std::vector<std::string>> rows;
  for (Json one : count.at("classes")) {
    if (one["share"].is_null()) continue;
    rows.push_back({html_text(one["name"].get<std::string>()), percent(one["share"]),
                    percent(one["interval"][0]) + " to " + percent(one["interval"][1]),
                    percent(one["share_of_map"])});
  }
  std::string body = html_table("Area fraction (%)",
                                {"class", "#corrected", "#95 % interval", "#map alone"}, rows);
  for (const Json& note : count.at("notes"))
    body += "<p>Note: " + html_text(note.get<std::string>()) + ".</p>\n";
  std::vector<std::string> methods{"The report of the model describes its training."};
  const auto record =
      project.work() / result_folder(project, result) / kKeptForStudies / "result.json";
  if (exists(record)) methods = json_get_or(read_json(record), "methods", methods, "the result");
  // The count takes the place of that test, as in the Methods of a study.
  const std::string outdated =
      " Area fractions were not tested, because no image had complete labels.";
  if (const std::size_t at = methods.at(0).find(outdated); at != std::string::npos)
    methods[0].erase(at, outdated.size());
  methods.insert(methods.begin() + 1, json_get<std::string>(count, "methods", "the count"));
  body += "<h2>Methods</h2>\n";
  for (const std::string& text : methods) body += "<p>" + html_text(text) + "</p>\n";
  return html_page("Point count", "", "<h1>Area fractions after a point count</h1>\n", body);
}

void carry_points(const std::filesystem::path& from, const std::filesystem::path& to) {
  if (!exists(from / kPointTable) || !exists(to / kPointTable)) return;
  const Json before = read_json(from / kPointAnswers), now = read_json(to / kPointAnswers);
  if (before["classes"] == now["classes"] && before["points"] == now["points"])
    write_file_atomic(to / kPointTable, read_file(from / kPointTable));
}

}  // namespace frag::workbench
