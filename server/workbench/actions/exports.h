// SPDX-License-Identifier: Apache-2.0
//
// The task "export": writes a model for other programs, or the maps of a result that has none yet.
#pragma once

#include <filesystem>
#include <vector>

#include "server/workbench/project/project.h"
#include "server/workbench/tasks/tasks.h"

namespace frag::workbench {

inline constexpr const char* kExports = "exports";

// Stores the request for an export, and returns its task. `asked` has the `form` "maps" and a
// `result`; or a form of `fragtrain export`, a `model` and the `bits` of its images. Only the last
// three exports are kept. HttpError 400 for another form, 404 for an unknown model or result.
Task prepare_export(Project& project, const Json& asked);
TaskPlan plan_export(Project& project, int number);

// Returns the files of a model's export, then the command's README.txt. HttpError 404 if not kept.
std::vector<std::filesystem::path> files_of_export(const Project& project, int number);

}  // namespace frag::workbench
