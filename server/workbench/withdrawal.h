// SPDX-License-Identifier: Apache-2.0
//
// Takes files out of a shared project. A withdrawal is kept in the same record as one of `frag
// withdraw`, so every command of the project skips those images under any name.
#pragma once

#include <filesystem>
#include <set>
#include <string>

#include "libfrag/dataset/withdrawal_marks.h"
#include "server/workbench/project.h"

namespace frag::workbench {

class WithdrawnFiles {
 public:
  // It has none unless the project is shared: its owner can admit images again by a command.
  explicit WithdrawnFiles(const Project& project);

  // It reads the file only if anything was withdrawn.
  bool has(const std::filesystem::path& file) const;

 private:
  Marks marks_;
};

// `names` are below the root. HttpError 404 if one does not exist; errors as below().
void remove_files(Project& project, const std::set<std::string>& names);

// Removes them for good, with their copies under other names, their masks and labels, and all that
// was computed from them. Call it while no command of the project runs. It can be repeated after an
// interruption. Returns the numbers of `files`, `models` and `results` that it has deleted.
Json withdraw_files(Project& project, std::set<std::string> names);

// Deletes the copies of its images that the project with that work folder has sent to a grid.
// HttpError 502 if the grid does not answer.
void delete_copies_on_grid(const std::filesystem::path& work);

}  // namespace frag::workbench
