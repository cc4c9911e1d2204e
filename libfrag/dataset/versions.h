// SPDX-License-Identifier: Apache-2.0
//
// The versions of a dataset: which ones came before it, and those that are kept for a stated time
// so that running jobs can finish. docs/reference/dataset-format.md describes the files.
#pragma once

#include <ctime>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/dataset/folder.h"
#include "libfrag/dataset/withdrawal_marks.h"

namespace frag {

inline constexpr double kUsualKeepDays = 7;
inline constexpr double kMostKeepDays = 3650;

// What a dataset.json says about earlier versions.
struct History {
  std::vector<std::string> ancestors;  // ids, the oldest first and the parent last
  Marks withdrawn{};

  bool has(const std::string& id) const;
};

// Reads the ancestors and withdrawals from the text of a dataset.json. Errc::bad_input if invalid.
History history_of(const std::string& dataset_json);
// Returns the text `dataset_json`, which already names the parent, with `history` added.
std::string with_history(const std::string& dataset_json, const History& history);

// The path NAME.versions next to the dataset's folder, with a folder for each kept version, by id.
std::filesystem::path kept_versions_of(const std::filesystem::path& dataset);

// Keeps the current version for `days`, as hard links; call this before replacing `dataset`. Only
// logs a failure. A dataset that reads its images in place is not kept: no mirror serves it.
void keep_version(const DatasetFolder& dataset, double days);

// The time at which the kept version `id` expires or has expired; nullopt if there is no record.
std::optional<std::time_t> end_of_version(const std::filesystem::path& dataset,
                                          const std::string& id);
// True if the earlier version `id` of `dataset` is on the disk and has not expired.
bool is_version_kept(const std::filesystem::path& dataset, const std::string& id);

// The folders of all kept versions, including unfinished and expired ones; sorted.
std::vector<std::filesystem::path> kept_version_folders(const std::filesystem::path& dataset);

// Deletes the kept versions of `dataset` that have expired. Only logs a failure.
void delete_ended_versions(const std::filesystem::path& dataset);
// Deletes all kept versions of `dataset`, expired or not. Errc::io.
void delete_kept_versions(const std::filesystem::path& dataset);

// Deletes what the dataset.json in `folder` does not list: the file of labels, and those files of
// the store for which `is_ours(name)` is true. Errc::io.
void delete_unlisted_files(const std::filesystem::path& folder,
                           const std::function<bool(const std::string&)>& is_ours);

}  // namespace frag
