// SPDX-License-Identifier: Apache-2.0
//
// The task "export": a model for other programs, or the maps of a result that has none yet.
#pragma once

#include <filesystem>
#include <vector>

#include "server/workbench/project/project.h"
#include "server/workbench/tasks/tasks.h"

namespace frag::workbench {

inline constexpr const char* kExports = "exports";

// `asked` has the `form` "maps" and a `result`; or a form of `fragtrain export`, a `model` and the
// `bits` of its images. Only the last few exports are kept. HttpError 400 and 404.
Task prepare_export(Project& project, const Json& asked);
TaskPlan plan_export(Project& project, int number);

// Of the export of a model: its files, and what the command has said about them. HttpError 404.
std::vector<std::filesystem::path> files_of_export(const Project& project, int number);

}  // namespace frag::workbench
