// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/point_counts.h"

#include <algorithm>

#include "libfrag/base/child_process.h"
#include "libfrag/base/file.h"
#include "libfrag/base/programs.h"
#include "libfrag/base/temporary_folder.h"
#include "libfrag/base/text.h"
#include "libfrag/http/message.h"
#include "libfrag/labels/tables/named_rows.h"
#include "server/workbench/result_folders.h"

namespace frag::workbench {
namespace {

std::filesystem::path file_of_points(const Project& project, int result) {
  std::filesystem::path file = project.work() / result_folder(project, result) / kPointTable;
  if (std::filesystem::exists(file)) return file;
  throw http::HttpError(404, "only a classifier of pixels draws points; paint one under Paint");
}

constexpr const char* kPointAnswers = "points.answers.json";

NamedRows read_points(const Project& project, const std::filesystem::path& file) {
  return {file, {"point", "image", "x", "y", "class"}, project.with_author({})};
}

}  // namespace

Json list_points(Project& project, int result) {
  const auto lock = project.lock();
  NamedRows table = read_points(project, file_of_points(project, result));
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

void name_point(Project& project, int result, int point, const std::string& name,
                const std::string& person) {
  const auto lock = project.lock();
  const std::filesystem::path file = file_of_points(project, result);
  auto names = json_get<std::vector<std::string>>(read_json(file.parent_path() / kPointAnswers),
                                                  "classes", "the points");
  names.insert(names.end(), {"other", "?"});
  if (!name.empty() && std::ranges::count(names, name) == 0)
    throw http::HttpError(400, is_none_of(name, names));
  NamedRows table = read_points(project, file);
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

void carry_points(const std::filesystem::path& from, const std::filesystem::path& to) {
  if (!exists(from / kPointTable) || !exists(to / kPointTable)) return;
  const Json before = read_json(from / kPointAnswers), now = read_json(to / kPointAnswers);
  if (before["classes"] == now["classes"] && before["points"] == now["points"])
    write_file_atomic(to / kPointTable, read_file(from / kPointTable));
}

}  // namespace frag::workbench
