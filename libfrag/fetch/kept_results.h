// SPDX-License-Identifier: Apache-2.0
//
// NAME.partial/, in which a prediction keeps its results until it has ended, and NAME.partial.csv
// beside it. The user's records list such folders, so that a withdrawal finds them.
//
// Threads, processes and machines may share one.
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
  // What stands for a dataset in known_copies.h, for the pixels that went to a grid.
  std::filesystem::path original_of_copies() const { return folder_ / "grid"; }

  // `marks` would withdraw its image, and are separated by spaces. Errc::io.
  void put(const std::string& key, const std::string& marks, std::string_view bytes);
  bool has(const std::string& key) const;
  // Absent also if it is damaged, as after a power cut.
  std::optional<std::string> get(const std::string& key) const;
  // With the table. Files of others stay, and so does the list of copies that a grid still has.
  void remove() const;

  // Its files of results; none if the folder is gone. Errc::io.
  std::vector<std::filesystem::path> files() const;
  std::vector<std::filesystem::path> files_of(const Marks& withdrawn) const;

 private:
  std::filesystem::path file_of(const std::string& key) const;

  const std::filesystem::path folder_;
  std::once_flag listed_;
};

// Whether the file lies in such a folder.
bool is_kept_result(const std::filesystem::path& file);

}  // namespace frag
