// SPDX-License-Identifier: Apache-2.0
//
// Takes files out of a shared project.
#pragma once

#include <filesystem>
#include <set>
#include <string>
#include <vector>

#include "server/workbench/project.h"

namespace frag::workbench {

// `files` are below the root, and `uploads` are like "3/a.png".
struct NamedFiles {
  std::set<std::string> files, uploads;
};

// Of all files below a folder, which need not exist.
std::set<std::string> names_below(const std::filesystem::path& folder);

// HttpError 404 if one does not exist; errors as below().
void remove_files(Project& project, const NamedFiles& named);

// Removes them for good, with their copies under other names, their other channels, their masks and
// labels, and all that was computed from them. Call it while no command of the project runs. It can
// be repeated after an interruption. Returns the numbers of `files`, `models` and `results` that it
// has deleted, and as `left_on` what delete_copies_on_grid() returns.
Json withdraw_files(Project& project, NamedFiles named);

// Deletes the copies of its images that the project with that work folder has sent to a grid.
// Returns the addresses of grids that keep one, because the operator no longer offers them.
// HttpError 502 if the grid does not answer.
std::vector<std::string> delete_copies_on_grid(const std::filesystem::path& work);

}  // namespace frag::workbench
