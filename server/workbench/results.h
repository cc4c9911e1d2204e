// SPDX-License-Identifier: Apache-2.0
//
// What a model has found in uploads and folders: the tasks "classify" and "test". Each run has a
// folder of its own.
#pragma once

#include <filesystem>
#include <vector>

#include "server/workbench/project.h"
#include "server/workbench/tasks.h"

namespace frag::workbench {

// `asked` has the kind of task as "do", the number of a "model", and that of an "upload" or a
// "folder" below the root. HttpError 404 if one does not exist; errors as Consents::check_module().
Task prepare_applying(Project& project, const Json& asked);
TaskPlan plan_applying(Project& project, const Task& task);

// What was asked for each of that kind, with its "number", "command", "when" and count of "images".
Json list_results(const Project& project, const std::string& kind);
// The highest "model" or "upload" that one names. Its folder may be gone, but the number is taken.
int highest_in_results(const Project& project, const char* key);

// Of a finished classification, below the work folder. HttpError 404 if there is none.
std::filesystem::path result_folder(const Project& project, int number);
// The files for QuPath, sorted.
std::vector<std::filesystem::path> outlines_of_result(const Project& project, int number);

}  // namespace frag::workbench
