// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/actions/withdrawal.h"

#include <algorithm>
#include <chrono>
#include <limits>
#include <vector>

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/base/folder_change.h"
#include "libfrag/base/user_cache.h"
#include "libfrag/fetch/withdrawals.h"
#include "server/workbench/actions/exports.h"
#include "server/workbench/actions/studies.h"
#include "server/workbench/actions/training.h"
#include "server/workbench/files/uploads.h"
#include "server/workbench/files/withdrawn_files.h"
#include "server/workbench/labels/label_sheet.h"
#include "server/workbench/labels/reviews.h"
#include "server/workbench/labels/strokes.h"
#include "server/workbench/project/models.h"
#include "server/workbench/tasks/result_folders.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;

constexpr const char* kDepartures = "departures.json";

// The features of a converted or joined image bear the marks of the file that a dataset has made of
// it, which are not known here. So the project's whole cache leaves, with the copies that a killed
// command has left in it.
void forget_features(const Marks& marks) {
  forget_in_caches(marks);
  remove_tree(user_cache_folder());
}

// The record lists the names of the images of each folder of maps, also after that has left.
void forget_deleted_maps() {
  for (const ImagePlace& place : recorded_places(PlaceKind::maps)) {
    if (!fs::exists(place.path)) forget_place(place.kind, place.path);
  }
}

void delete_files(const fs::path& folder, const std::set<std::string>& names) {
  for (const std::string& name : names) {
    std::error_code has_others;
    for (fs::path path = name; !path.empty() && !has_others; path = path.parent_path())
      fs::remove(folder / path, has_others);
    if (fs::exists(fs::symlink_status(folder / name)))
      throw Error(Errc::io, "cannot delete " + name + ": " + has_others.message());
  }
}

// `why` is a key of last_departures().
void delete_files(Project& project, const NamedFiles& named, const char* why) {
  Json departures = last_departures(project);
  departures[why] = random_hex(8);
  write_json(project.work() / kDepartures, departures);
  delete_files(project.work() / kUploads, named.uploads);
  delete_files(project.root(), named.files);
}

void remove_rows(const Project& project, const std::set<std::string>& names) {
  for (const char* name : {"sorted.csv", "corrections.csv"}) {
    NamedRows table(project.work() / name, {"path"}, {"was"});
    const auto leaves = [&](const NamedRows::Row& row) {
      return names.contains(file_of_entry(project.root(), table.cell(row, "path"))) ||
             names.contains(table.cell(row, "was"));
    };
    if (std::erase_if(table.rows, leaves) > 0) table.write(project.work() / name);
  }
}

// A link is replaced too, so its original stays as it is. Other withdrawals need the old time.
void replace_table(const Project& project, const fs::path& table, const std::string& bytes) {
  const fs::path next = project.work() / "next-table";
  write_file_atomic(next, bytes);
  const auto arrival = std::chrono::system_clock::from_time_t(time_of_arrival(table));
  fs::last_write_time(next, std::chrono::file_clock::from_sys(arrival));
  rename_durable(next, table);
}

bool is_imported(const Json& made) {
  return made.contains("file");
}

// If a folder was copied without the times of its files, every image seems newer than every model.
bool has_lost_its_times(const Project& project) {
  constexpr std::int64_t kSlack = 2;
  return std::ranges::any_of(list_models(project), [&](const Json& made) {
    const fs::path folder = project.work() / model_folder(project, made.at("number").get<int>());
    return time_of_arrival(folder / kModelFile) > made.at("when").get<std::int64_t>() + kSlack;
  });
}

// The report of a model also names the rows of its table whose files had not arrived yet.
bool names_any(const Project& project, const Json& made, const std::set<fs::path>& files) {
  if (files.empty()) return false;
  const Json facts =
      facts_of_model(project.work() / model_folder(project, made.at("number").get<int>()));
  return std::ranges::any_of(facts.value("skipped", Json::array()), [&](const Json& one) {
    return files.contains(project.root() / below_root(made.at("settings").value("folder", "."),
                                                      one.value("name", "")));
  });
}

// Any model from after an image's arrival may have learned it, and its report may show it.
std::uint64_t remove_models_since(Project& project, std::int64_t arrival,
                                  const std::set<fs::path>& in_rows) {
  std::uint64_t count = 0;
  for (const Json& made : list_models(project)) {
    const bool is_earlier = made.at("when").get<std::int64_t>() < arrival;
    if (is_imported(made) || (is_earlier && !names_any(project, made, in_rows))) continue;
    remove_model(project, made.at("number").get<int>());
    ++count;
  }
  for (const int number : numbered_in(project.work() / kModels, ".")) {  // as a kill leaves them
    const fs::path folder = project.work() / kModels / std::to_string(number);
    if (!fs::exists(folder / kMade)) remove_tree(folder);
  }
  return count;
}

std::uint64_t remove_results_with(Project& project, const NamedFiles& named, std::int64_t arrival) {
  std::uint64_t count = 0;
  for (const char* kind : {"classify", "test"}) {
    for (const Json& result : list_results(project, kind)) {
      const bool is_upload = result.contains("upload");
      const std::string start =
          below_root(is_upload ? result["upload"].dump() : result.value("folder", "."), "");
      const auto is_in_folder = [&](const std::string& name) { return name.starts_with(start); };
      const bool has_them = is_upload ? std::ranges::any_of(named.uploads, is_in_folder)
                                      : result.at("when") >= arrival &&
                                            std::ranges::any_of(named.files, is_in_folder);
      // The maps of a classifier of images are drawn for their export, from the folder of that
      // time.
      const fs::path maps =
          project.work() / folder_of_task({kind, result.at("number").get<int>()}) / kMapsOfResult;
      if (time_of_arrival(maps) >= arrival && std::ranges::any_of(named.files, is_in_folder) &&
          !is_upload)
        remove_tree(maps);
      if (!has_them) continue;
      if (result.value("suits_studies", false))
        remove_studies_with(project, result.at("number").get<int>());
      remove_tree(project.work() / folder_of_task({kind, result.at("number").get<int>()}));
      ++count;
    }
  }
  return count;
}

}  // namespace

void remove_files(Project& project, const NamedFiles& named) {
  const auto marks = marks_of_files(project, named);
  const auto lock = project.lock();
  Json removed = record_of_removed(project);
  const auto record = [&](const fs::path& folder, const char* kind, const std::string& name) {
    if (!marks.contains(folder / name)) return;
    Json& entry = removed[marks.at(folder / name)];
    const std::int64_t arrival = time_of_arrival(folder / name);
    entry["arrival"] = std::min(arrival, json_get_or(entry, "arrival", arrival, kRemovedFiles));
    if (can_open(folder / name)) entry["size"] = fs::file_size(folder / name);
    if (!entry.contains("size")) entry["original"] = fs::read_symlink(folder / name);
    entry[kind].push_back(name);
  };
  for (const std::string& name : named.files) record(project.root(), "files", name);
  for (const std::string& name : named.uploads) record(project.work() / kUploads, "uploads", name);
  project.claim();
  write_json(project.work() / kRemovedFiles, removed);
  delete_files(project, named, "removal");
}

Json last_departures(const Project& project) {
  const fs::path file = project.work() / kDepartures;
  return fs::exists(file) ? read_json(file) : Json::object();
}

std::int64_t count_imported_models(const Project& project) {
  return std::ranges::count_if(list_models(project), is_imported);
}

// The files themselves leave last, so that they are found again after an interruption.
Json withdraw_files(Project& project, const TracedFiles& found, const Marks& marks) {
  const NamedFiles& named = found.named;
  const auto lock = project.lock();
  const fs::path& work = project.work();
  const std::set<std::string>& names = named.files;
  std::int64_t arrival = has_lost_its_times(project) ? 0 : std::numeric_limits<std::int64_t>::max();
  std::uint64_t originals = 0;
  for (const fs::path& path : paths_of(project, named)) {
    arrival = std::min(arrival, time_of_arrival(path));
    originals += fs::is_symlink(path) ? 1 : 0;
  }
  NamedFiles ever = found.removed;
  ever.files.insert(names.begin(), names.end());
  ever.uploads.insert(named.uploads.begin(), named.uploads.end());
  Json removed = record_of_removed(project);
  for (const auto& [mark, entry] : found.of_removed.items()) {
    arrival = std::min(arrival, entry.value("arrival", arrival));
    removed.erase(mark);
  }

  Json deleted{{"files", names.size() + named.uploads.size()},
               {"models", remove_models_since(project, arrival, found.in_rows)},
               {"results", remove_results_with(project, ever, arrival)},
               {"originals", originals},
               {"copies", copies_on_grids(work)}};
  for (const char* name : {kTraining, kJoinedImages, kJoinedStrokes, kExports, kPartialUploads,
                           kLabelSheet, kLabelHistory, kMade})
    remove_tree(work / name);
  remove_unfinished_results(project);
  forget_features(marks);
  forget_deleted_maps();
  std::erase_if(ever.files, [&](const std::string& name) {  // another file has taken its place
    return !names.contains(name) && fs::exists(fs::symlink_status(project.root() / name));
  });
  remove_rows(project, ever.files);
  for (const std::string& name : ever.uploads) ever.files.insert(std::string(kDroppedFiles) + name);
  remove_strokes(project, ever.files);
  deleted["names"] = {
      {"files", named.all()}, {"removed", found.removed.all()}, {"tables", Json::array()}};
  for (const auto& [table, bytes] : found.tables) {
    replace_table(project, table, bytes);
    deleted["names"]["tables"].push_back(table.filename());
  }
  if (fs::exists(work / kRemovedFiles)) write_json(work / kRemovedFiles, removed);
  delete_files(project, named, "withdrawal");
  remove_reviews_without_file(project);
  return deleted;
}

}  // namespace frag::workbench
