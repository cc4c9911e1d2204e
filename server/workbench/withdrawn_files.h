// SPDX-License-Identifier: Apache-2.0
//
// The files that were withdrawn from a shared project. They are in the same record as those of
// `frag withdraw`, so every command of the project skips these images under any name.
#pragma once

#include <filesystem>
#include <string>

#include "libfrag/dataset/withdrawal_marks.h"
#include "server/workbench/project.h"

namespace frag::workbench {

// The record is that of this dataset.
std::filesystem::path dataset_of_training(const std::filesystem::path& work);
std::string mark_of_file(const std::filesystem::path& path);

class WithdrawnFiles {
 public:
  // It has none unless the project is shared: its owner can admit images again by a command.
  explicit WithdrawnFiles(const Project& project);

  // It reads the file only if anything was withdrawn.
  bool has(const std::filesystem::path& file) const;

 private:
  Marks marks_;
};

}  // namespace frag::workbench
