// SPDX-License-Identifier: Apache-2.0
//
// The files that were withdrawn from a shared project. They are in the same record as those of
// `frag withdraw`, so every command of the project skips these images under any name.
#pragma once

#include <filesystem>
#include <string>

#include "libfrag/dataset/withdrawal_marks.h"
#include "server/workbench/project/project.h"

namespace frag::workbench {

// The record is that of this dataset.
std::filesystem::path dataset_of_training(const std::filesystem::path& work);
// It reads a large file only once while that is unchanged. Thread-safe.
std::string mark_of_file(const std::filesystem::path& path);
// It is the same in all projects of a laboratory, and tells nothing without the laboratory's key.
std::string mark_of_text(const Project& project, const std::string& text);
// It stands for a file of an offered folder that cannot be read.
std::string mark_of_link(const Project& project, const std::filesystem::path& target);

// The copies of its images that the project with that work folder has sent to grids, as a list of
// objects with an `address` and an `id`.
Json copies_on_grids(const std::filesystem::path& work);

inline constexpr const char* kRemovedFiles = "removed.json";
// By their marks, the first `arrival` and the `size` of removed files, and their names among
// `files` and `uploads`. Models and results may still have them. A link that could not be read has
// its `original` instead of a size.
Json record_of_removed(const Project& project);

class WithdrawnFiles {
 public:
  // It has none unless the project is shared: its owner can admit images again by a command.
  explicit WithdrawnFiles(const Project& project);

  // It reads the file only if anything was withdrawn.
  bool has(const std::filesystem::path& file) const;
  const Marks& marks() const { return marks_; }

 private:
  Marks marks_;
};

}  // namespace frag::workbench
