// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/withdrawal.h"

#include <sys/stat.h>

#include <algorithm>
#include <limits>
#include <vector>

#include "libfrag/base/digest.h"
#include "libfrag/base/environment.h"
#include "libfrag/base/file.h"
#include "libfrag/base/folder_change.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/user_record.h"
#include "libfrag/fetch/copies/known_copies.h"
#include "libfrag/http/message.h"
#include "libfrag/labels/file_walk.h"
#include "server/workbench/exports.h"
#include "server/workbench/label_sheet.h"
#include "server/workbench/models.h"
#include "server/workbench/results.h"
#include "server/workbench/reviews.h"
#include "server/workbench/strokes.h"
#include "server/workbench/training.h"
#include "server/workbench/uploads.h"

namespace frag::workbench {
namespace {

namespace fs = std::filesystem;

fs::path dataset_of_training(const fs::path& work) {
  return work / kTraining / "dataset.frag";
}

std::string mark_of_file(const fs::path& path) {
  const FileReader file(path);
  return withdrawal_mark(sha256_of(file, 0, file.size()));
}

// When the file or the link came into the project.
std::int64_t time_of_arrival(const fs::path& path) {
  struct stat status {};
  return ::lstat(path.c_str(), &status) == 0 ? status.st_mtime : 0;
}

void require_files(const Project& project, const std::set<std::string>& names) {
  for (const std::string& name : names) {
    const fs::file_status status = fs::symlink_status(below(project.root(), name));
    if (!fs::is_regular_file(status) && !fs::is_symlink(status))
      throw http::HttpError(404, "the project has no file " + in_quotes(name));
  }
}

// The images among the project's files and uploads that have one of these marks.
class MarkedFiles {
 public:
  MarkedFiles(const fs::path& root, const std::set<std::string>& names) {
    for (const std::string& name : names) {
      if (!may_read(root / name) || !fs::exists(root / name)) continue;  // no longer offered
      marks.insert(mark_of_file(root / name));
      sizes_.insert(fs::file_size(root / name));
    }
  }

  std::set<std::string> below(const fs::path& folder) const {
    std::set<std::string> found;
    if (!fs::is_directory(folder)) return found;
    for (const std::string& name : walk_folder(folder).files) {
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
    const std::string other =
        fs::path(start + sidecar_name(pattern, name.substr(start.size()))).lexically_normal();
    if (fs::is_regular_file(project.root() / other)) found.insert(other);
  }
  return found;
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

std::uint64_t remove_results_with(Project& project, const std::set<std::string>& names,
                                  const MarkedFiles& marked, std::int64_t arrival) {
  std::uint64_t count = 0;
  for (const char* kind : {"classify", "test"}) {
    for (const Json& result : list_results(project, kind)) {
      const std::string start = below_root(result.value("folder", "."), "");
      const auto is_in_folder = [&](const std::string& name) { return name.starts_with(start); };
      const bool has_them =
          result.contains("upload")
              ? !marked.below(project.work() / kUploads / result["upload"].dump()).empty()
              : result.at("when") >= arrival && std::ranges::any_of(names, is_in_folder);
      if (!has_them) continue;
      remove_tree(project.work() / folder_of_task({kind, result.at("number").get<int>()}));
      ++count;
    }
  }
  return count;
}

}  // namespace

WithdrawnFiles::WithdrawnFiles(const Project& project)
    : marks_(project.is_shared() ? recorded_withdrawals(dataset_of_training(project.work()))
                                 : Marks()) {}

bool WithdrawnFiles::has(const fs::path& file) const {
  return !marks_.empty() && marks_.contains(mark_of_file(file));
}

void remove_files(Project& project, const std::set<std::string>& names) {
  const auto lock = project.lock();
  require_files(project, names);
  for (const std::string& name : names) {
    std::error_code has_others;
    for (fs::path path = name; !path.empty() && !has_others; path = path.parent_path())
      fs::remove(project.root() / path, has_others);
    if (fs::exists(fs::symlink_status(project.root() / name)))
      throw Error(Errc::io, "cannot delete " + name + ": " + has_others.message());
  }
}

// The files themselves leave last, so that a member can name them again after an interruption.
Json withdraw_files(Project& project, std::set<std::string> names) {
  const auto lock = project.lock();
  require_files(project, names);
  const fs::path& work = project.work();
  const MarkedFiles marked(project.root(), names);
  names.merge(marked.below(project.root()));
  std::int64_t arrival = std::numeric_limits<std::int64_t>::max();
  for (const std::string& name : names)
    arrival = std::min(arrival, time_of_arrival(project.root() / name));
  const std::set<std::string> uploaded = marked.below(work / kUploads);
  for (const std::string& name : uploaded)
    arrival = std::min(arrival, time_of_arrival(work / kUploads / name));
  names.merge(masks_and_outlines(project, names));

  delete_copies_on_grid(work);
  record_withdrawal(dataset_of_training(work), marked.marks, {});
  const Json deleted{{"files", names.size() + uploaded.size()},
                     {"models", remove_models_since(project, arrival)},
                     {"results", remove_results_with(project, names, marked, arrival)}};
  for (const char* name :
       {kTraining, kJoinedImages, kExports, kPartialUploads, kLabelSheet, kLabelHistory, kMade})
    remove_tree(work / name);
  remove_unfinished_results(project);
  remove_tree(fs::path(environment("XDG_CACHE_HOME")) / "libfrag");  // the project's own features
  remove_rows(project, names);
  remove_strokes(project, names);
  for (const std::string& name : uploaded) fs::remove(work / kUploads / name);
  remove_files(project, names);
  remove_reviews_without_file(project);
  return deleted;
}

// Without its invitation, the operator no longer offers that grid.
void delete_copies_on_grid(const fs::path& work) {
  const fs::path dataset = dataset_of_training(work);
  for (const KnownCopy& copy : known_copies(dataset)) {
    if (copy.address.empty() || !fs::exists(copy.invitation)) continue;
    try {
      delete_copy(copy);
    } catch (const Error& error) {
      throw http::HttpError(502, std::string("the grid has a copy of the images, which cannot be "
                                             "deleted now, so nothing was changed; try again "
                                             "later, or tell the operator. It says: ") +
                                     error.what());
    }
    forget_copy(dataset, copy);
  }
}

}  // namespace frag::workbench
