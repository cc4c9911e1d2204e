// SPDX-License-Identifier: Apache-2.0
//
// What a model has found in uploads and folders. Each run has a folder of its own.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "server/workbench/project/project.h"
#include "server/workbench/tasks/tasks.h"

namespace frag::workbench {

// In the folder of a task: what was asked for, and the same once it has succeeded.
inline constexpr const char *kAsked = "asked.json", *kDone = "done.json";
inline constexpr const char* kMapsOfResult = "maps";
inline constexpr const char* kKeptForStudies = "result";  // the folder of `predict --result`

// Below the work folder, for the kinds "classify", "test" and "study".
std::filesystem::path folder_of_kind(const std::string& kind);
std::filesystem::path folder_of_task(const Task& task);

// What was asked for each of that kind, with its "number", "command", "when" and count of "images".
Json list_results(const Project& project, const std::string& kind);
// One of those of "classify". Errors as result_folder().
Json describe_result(const Project& project, int number);
// Those of tasks that have failed or were stopped.
void remove_unfinished_results(const Project& project);
// The highest "model" or "upload" that one names. Its folder may be gone, but the number is taken.
int highest_in_results(const Project& project, const char* key);

// Of a finished classification, below the work folder. HttpError 404 if there is none.
std::filesystem::path result_folder(const Project& project, int number);
// The files in a folder of a result, sorted. HttpError 404 if it has no such folder.
std::vector<std::filesystem::path> files_of_result(const Project& project, int number,
                                                   const char* folder);

}  // namespace frag::workbench
