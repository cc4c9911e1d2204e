// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/withdrawal.h"

#include <sys/stat.h>

#include <algorithm>
#include <limits>
#include <vector>

#include "libfrag/base/events.h"
#include "libfrag/base/file.h"
#include "libfrag/base/folder_change.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/features/encoder_folder.h"
#include "libfrag/dataset/user_record.h"
#include "libfrag/fetch/withdrawals.h"
#include "libfrag/http/invitation.h"
#include "libfrag/http/message.h"
#include "libfrag/image/formats/bio_formats.h"
#include "libfrag/image/formats/several_files.h"
#include "libfrag/labels/file_walk.h"
#include "server/workbench/exports.h"
#include "server/workbench/label_sheet.h"
#include "server/workbench/models.h"
#include "server/workbench/result_folders.h"
#include "server/workbench/reviews.h"
#include "server/workbench/strokes.h"
#include "server/workbench/studies.h"
#include "server/workbench/training.h"
#include "server/workbench/uploads.h"
#include "server/workbench/withdrawn_files.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;

constexpr const char* kRemovedFiles = "removed.json";

// When the file or the link came into the project.
std::int64_t time_of_arrival(const fs::path& path) {
  struct stat status {};
  return ::lstat(path.c_str(), &status) == 0 ? status.st_mtime : 0;
}

// By their marks, the first `arrival` of removed files, and their names among `files` and
// `uploads`. Models and results may still have them.
Json record_of_removed(const Project& project) {
  const fs::path file = project.work() / kRemovedFiles;
  return fs::exists(file) ? read_json(file) : Json::object();
}

// A link to a folder that is no longer offered has no content.
bool has_content(const fs::path& path) {
  return may_read(path) && fs::exists(path);
}

std::vector<fs::path> paths_of(const Project& project, const NamedFiles& named) {
  std::vector<fs::path> paths;
  const auto add = [&](const fs::path& folder, const std::string& name) {
    const fs::file_status status = fs::symlink_status(paths.emplace_back(below(folder, name)));
    if (!fs::is_regular_file(status) && !fs::is_symlink(status))
      throw http::HttpError(404, "the project has no file " + in_quotes(name));
  };
  for (const std::string& name : named.files) add(project.root(), name);
  for (const std::string& name : named.uploads) add(project.work() / kUploads, name);
  return paths;
}

// Finds other files with the contents of some.
class MarkedFiles {
 public:
  explicit MarkedFiles(const std::vector<fs::path>& paths) {
    for (const fs::path& path : paths) {
      if (!has_content(path)) continue;
      marks.insert(mark_of_file(path));
      sizes_.insert(fs::file_size(path));
    }
  }

  std::set<std::string> below(const fs::path& folder) const {
    std::set<std::string> found;
    for (const std::string& name : names_below(folder)) {
      std::error_code unreadable;
      if (sizes_.contains(fs::file_size(folder / name, unreadable)) && may_read(folder / name) &&
          marks.contains(mark_of_file(folder / name)))
        found.insert(name);
    }
    return found;
  }

  Marks marks;

 private:
  std::set<std::uintmax_t> sizes_;
};

// Blank masks of different patients are equal, so these leave by their names and get no mark.
std::set<std::string> masks_and_outlines(const Project& project,
                                         const std::set<std::string>& names) {
  const Settings settings = project.settings();
  const LabelRule rule = settings.recipe().labels;
  const std::string& pattern = rule.from == LabelsFrom::mask ? rule.mask : rule.annotations;
  std::set<std::string> found;
  if (!rule.within_sources() || !is_per_source(pattern)) return found;
  const std::string start = below_root(settings.folder, "");
  for (const std::string& name : names) {
    if (!name.starts_with(start)) continue;
    for (const std::string& sidecar : sidecar_names(pattern, name.substr(start.size()))) {
      const std::string other = fs::path(start + sidecar).lexically_normal();
      if (fs::is_regular_file(project.root() / other)) found.insert(other);
    }
  }
  return found;
}

std::set<std::string> other_channels(const Project& project, const std::set<std::string>& names) {
  const Settings settings = project.settings();
  std::set<std::string> found;
  if (settings.recipe().channel_files.empty()) return found;
  const auto is_named = [&](const std::string& name) { return names.contains(name); };
  for (const LabelledFile& entry : settings.scan(below(project.root(), settings.folder)).files) {
    std::set<std::string> channels;
    for (const fs::path& file : entry.channel_files)
      channels.insert(file.lexically_relative(project.root()));
    if (std::ranges::any_of(channels, is_named)) found.merge(channels);
  }
  return found;
}

std::set<std::string> other_files(const Project& project, const std::set<std::string>& names) {
  std::set<std::string> found;
  for (const std::string& name : names) {
    for (const fs::path& file : other_files_of(project.root() / name))
      found.insert(file.lexically_relative(project.root()));
  }
  return found;
}

// The features of a converted or joined image bear the marks of the file that a dataset has made of
// it, which are not known here. So all leave; the project has a folder of features of its own.
void forget_features(const Marks& marks) {
  forget_withdrawn_sources(marks);
  remove_tree(usual_features_folder());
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

void delete_files(Project& project, const NamedFiles& named) {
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

// Any model from after an image's arrival may have learned it, and its report may show it.
std::uint64_t remove_models_since(Project& project, std::int64_t arrival) {
  std::uint64_t count = 0;
  for (const Json& made : list_models(project)) {
    if (made.contains("file") || made.at("when").get<std::int64_t>() < arrival) continue;
    remove_model(project, made.at("number").get<int>());
    ++count;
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

std::set<std::string> names_below(const fs::path& folder) {
  std::set<std::string> names;
  if (!fs::is_directory(folder)) return names;
  for (std::string& name : walk_folder(folder).files) names.insert(std::move(name));
  return names;
}

void remove_files(Project& project, const NamedFiles& named) {
  const auto lock = project.lock();
  paths_of(project, named);  // checks them
  Json removed = record_of_removed(project);
  const auto record = [&](const fs::path& folder, const char* kind, const std::string& name) {
    if (!has_content(folder / name)) return;
    Json& entry = removed[mark_of_file(folder / name)];
    const std::int64_t arrival = time_of_arrival(folder / name);
    entry["arrival"] = std::min(arrival, json_get_or(entry, "arrival", arrival, kRemovedFiles));
    entry[kind].push_back(name);
  };
  for (const std::string& name : named.files) record(project.root(), "files", name);
  for (const std::string& name : named.uploads) record(project.work() / kUploads, "uploads", name);
  project.claim();
  write_json(project.work() / kRemovedFiles, removed);
  delete_files(project, named);
}

// The files themselves leave last, so that a member can name them again after an interruption.
Json withdraw_files(Project& project, NamedFiles named) {
  const auto lock = project.lock();
  const fs::path& work = project.work();
  std::set<std::string>& names = named.files;
  names.merge(other_channels(project, names));
  std::vector<fs::path> images = paths_of(project, named);
  for (const std::string& name : masks_and_outlines(project, names_below(project.root())))
    std::erase(images, project.root() / name);
  const MarkedFiles marked(images);
  names.merge(marked.below(project.root()));
  named.uploads.merge(marked.below(work / kUploads));
  std::int64_t arrival = std::numeric_limits<std::int64_t>::max();
  for (const fs::path& path : paths_of(project, named))
    arrival = std::min(arrival, time_of_arrival(path));
  names.merge(masks_and_outlines(project, names));
  names.merge(other_files(project, names));
  NamedFiles ever = named;
  Json removed = record_of_removed(project);
  for (const std::string& mark : marked.marks) {
    const Json entry = removed.value(mark, Json::object());
    arrival = std::min(arrival, entry.value("arrival", arrival));
    ever.files.merge(entry.value("files", std::set<std::string>()));
    ever.uploads.merge(entry.value("uploads", std::set<std::string>()));
    removed.erase(mark);
  }

  const std::vector<std::string> grids = delete_copies_on_grid(work);
  record_withdrawal(dataset_of_training(work), marked.marks, {});
  const Json deleted{{"files", names.size() + named.uploads.size()},
                     {"models", remove_models_since(project, arrival)},
                     {"results", remove_results_with(project, ever, arrival)},
                     {"left_on", grids}};
  for (const char* name : {kTraining, kJoinedImages, kJoinedStrokes, kExports, kPartialUploads,
                           kLabelSheet, kLabelHistory, kMade})
    remove_tree(work / name);
  remove_unfinished_results(project);
  forget_features(marked.marks);
  std::erase_if(ever.files, [&](const std::string& name) {  // another file has taken its place
    return !names.contains(name) && fs::exists(project.root() / name);
  });
  remove_rows(project, ever.files);
  for (const std::string& name : ever.uploads) ever.files.insert(std::string(kDroppedFiles) + name);
  remove_strokes(project, ever.files);
  if (fs::exists(work / kRemovedFiles)) write_json(work / kRemovedFiles, removed);
  delete_files(project, named);
  remove_reviews_without_file(project);
  return deleted;
}

std::vector<std::string> delete_copies_on_grid(const fs::path& work) {
  std::vector<std::string> left, notes;
  const auto is_no_longer_offered = [&](const KnownCopy& copy) {
    if (copy.address.empty() || (fs::exists(copy.invitation) &&
                                 http::read_invitation(copy.invitation).address == copy.address))
      return false;
    tell_warning("the grid at " + copy.address + " is no longer offered, and keeps the copy " +
                 copy.id + " of a project's images; ask its operator to remove that");
    left.push_back(copy.address);
    return true;
  };
  const auto remaining =
      delete_known_copies(dataset_of_training(work), notes, is_no_longer_offered);
  if (remaining.empty()) return left;
  throw http::HttpError(
      502,
      "the grid has a copy of the images, which cannot be deleted now, so nothing "
      "was changed; try again later, or tell the operator. It says: " +
          remaining.front().reason);
}

}  // namespace frag::workbench
