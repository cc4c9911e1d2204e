// SPDX-License-Identifier: Apache-2.0
//
// What the workbench can do: each step is one command of frag or fragtrain. Pure functions, except
// that they look for the files that a step names.
#pragma once

#include <string>
#include <vector>

#include "libfrag/base/json.h"
#include "server/workbench/project/work_folder.h"

namespace frag::workbench {

// The command for a step, to be run in the folder. `step` has "do" ("plan", "cut", "check",
// "report", "train", "test", "measure" or "classify"), "name" for the results, and what it needs:
// "images" (a folder), "recipe" (TOML), "image" (a file), "epochs". Errc::usage if something is
// missing or invalid; HttpError 404 for images that do not exist.
std::vector<std::string> command_of(const Json& step, const WorkFolder& folder);

// The recipe's file for the results `name`. Errc::usage if it is not a plain name.
std::string recipe_file(const std::string& name);

}  // namespace frag::workbench
