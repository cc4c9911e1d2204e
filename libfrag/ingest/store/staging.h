// SPDX-License-Identifier: Apache-2.0
//
// The folder "NAME.part" next to a dataset, in which a cut is built until it is complete.
//
// Belongs to one thread and one process: a second process is refused.
#pragma once

#include <filesystem>
#include <optional>
#include <set>
#include <string>

#include "libfrag/base/error.h"
#include "libfrag/base/file_lock.h"
#include "libfrag/dataset/folder.h"
#include "libfrag/dataset/layout.h"
#include "libfrag/dataset/tables.h"
#include "libfrag/dataset/versions.h"

namespace frag {

class Staging {
 public:
  enum class Target {
    fresh,     // there is no dataset yet
    grown,     // the cut becomes the dataset's next version
    replaced,  // the cut replaces the dataset
  };

  // Call before opening a dataset to change it: a crash may have left it under another name.
  static void recover(const std::filesystem::path& dataset);

  // Makes the folder, or resumes in the one that an interrupted cut left. Errc::usage if the folder
  // contains something else or another process uses it; Errc::io.
  Staging(const std::filesystem::path& dataset, Target target);
  // Removes the folder, unless its content can be resumed.
  ~Staging();
  Staging(const Staging&) = delete;
  Staging& operator=(const Staging&) = delete;

  const std::filesystem::path& folder() const { return folder_; }
  std::filesystem::path journal() const { return folder_ / kJournalFile; }

  // Removes all files of the store except these shards, named as in "store/00000.tar".
  void keep_only(const std::set<std::string>& shards) const;

  // Writes the metadata and makes the cut the dataset, in one step; returns its id.
  std::string publish(const Tables& tables, const Marks& withdrawn);
  // The same for Target::grown; see publish_version().
  std::string publish_next(const DatasetFolder& old, const Tables& tables, double keep_days,
                           const Marks& withdrawn = {});
  // Deletes what an interrupted publish_next() has left.
  void tidy(const DatasetFolder& old) const;
  // Call after `why` ended the cut: true, and the folder is kept, if the same command can resume.
  bool give_up(Errc why);

 private:
  const std::filesystem::path dataset_, folder_;
  const Target target_;
  std::optional<FileLock> lock_;  // of the folder itself
  bool keep_ = false;
};

}  // namespace frag
