// SPDX-License-Identifier: Apache-2.0
//
// The folder NAME.partial/, which caches results so that a prediction can resume, and the table
// NAME.partial.csv next to it. The user's records list such folders, so a withdrawal finds them.
//
// Threads, processes and machines may share one folder.
#pragma once

#include <filesystem>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/dataset/withdrawal_marks.h"

namespace frag {

class KeptResults {
 public:
  // The first put() makes the folder.
  explicit KeptResults(std::filesystem::path folder) : folder_(std::move(folder)) {}

  const std::filesystem::path& folder() const { return folder_; }
  std::filesystem::path table() const { return folder_.string() + ".csv"; }
  // The path to pass as `dataset` to known_copies.h, to list the images that were sent to a grid.
  std::filesystem::path original_of_copies() const { return folder_ / "grid"; }

  // Stores `bytes` under `key`, with its image's withdrawal marks, separated by spaces. Errc::io.
  void put(const std::string& key, const std::string& marks, std::string_view bytes);
  bool has(const std::string& key) const;
  // Returns the bytes stored under `key`; nullopt if missing or damaged, as after a power cut.
  std::optional<std::string> get(const std::string& key) const;
  // Deletes the results and the table, and the folder if it is then empty. Other files stay, such
  // as the list of copies that a grid still has.
  void remove() const;

  // files() lists the files of all results, and files_of() only those of withdrawn images. Both
  // return none if the folder is gone. Errc::io.
  std::vector<std::filesystem::path> files() const;
  std::vector<std::filesystem::path> files_of(const Marks& withdrawn) const;

 private:
  std::filesystem::path file_of(const std::string& key) const;

  const std::filesystem::path folder_;
  std::once_flag listed_;
};

// Whether the path has the form NAME.partial/KEY.kept, that of a result in KeptResults.
bool is_kept_result(const std::filesystem::path& file);

}  // namespace frag
