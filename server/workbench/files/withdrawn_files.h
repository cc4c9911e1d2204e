// SPDX-License-Identifier: Apache-2.0
//
// The digests (marks) of the files that were withdrawn from a shared project. They share the record
// of `frag withdraw`, so every command of the project skips these images under any name.
#pragma once

#include <filesystem>
#include <string>

#include "libfrag/dataset/withdrawal_marks.h"
#include "server/workbench/project/project.h"

namespace frag::workbench {

// Returns the path of the training's dataset, under which the project's withdrawals are recorded.
std::filesystem::path dataset_of_training(const std::filesystem::path& work);
// Returns the withdrawal mark of a file's content. It is cached for large files. Thread-safe.
std::string mark_of_file(const std::filesystem::path& path);
// Returns a digest of `text`, keyed by the laboratory's secret and equal in all its projects.
std::string mark_of_text(const Project& project, const std::string& text);
// Returns the mark that stands in for a link's `target` while that file cannot be read.
std::string mark_of_link(const Project& project, const std::filesystem::path& target);

// Lists the copies of images that the project in `work` has sent to grids, as {"address", "id"}.
Json copies_on_grids(const std::filesystem::path& work);

inline constexpr const char* kRemovedFiles = "removed.json";
// Returns the files that were removed but not withdrawn, which models and results may still hold.
// Each mark has the first `arrival`, the `size`, and the names among `files` and `uploads`. A link
// that could not be read has its `original` instead of a size.
Json record_of_removed(const Project& project);

class WithdrawnFiles {
 public:
  // Loads a shared project's marks. Other projects get none: their owner can readmit images anyway.
  explicit WithdrawnFiles(const Project& project);

  // Whether the content of `file` was withdrawn. Reads the file only if there are any marks.
  bool has(const std::filesystem::path& file) const;
  const Marks& marks() const { return marks_; }

 private:
  Marks marks_;
};

}  // namespace frag::workbench
