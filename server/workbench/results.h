// SPDX-License-Identifier: Apache-2.0
//
// What `fragtrain predict` has found in uploads and folders. Each run has a folder of its own.
#pragma once

#include <filesystem>
#include <vector>

#include "server/workbench/project.h"
#include "server/workbench/tasks.h"

namespace frag::workbench {

// `asked` has the number of a "model", and that of an "upload" or a "folder" below the root.
// HttpError 404 if one does not exist.
Task prepare_classifying(const Project& project, const Json& asked);
TaskPlan plan_classifying(const Project& project, int number);

// What was asked for each, with its "number", "command", "when" and count of "images".
Json list_results(const Project& project);
// The highest "model" or "upload" that one names. Its folder may be gone, but the number is taken.
int highest_in_results(const Project& project, const char* key);
// The files for QuPath, sorted.
std::vector<std::filesystem::path> outlines_of_result(const Project& project, int number);

}  // namespace frag::workbench
