// SPDX-License-Identifier: Apache-2.0
//
// The numbered folders of results, tests and studies in the work folder, one for each run.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "server/workbench/project/project.h"
#include "server/workbench/tasks/tasks.h"

namespace frag::workbench {

// In a task's folder: kAsked has the request, and kDone is written once the task has succeeded.
inline constexpr const char *kAsked = "asked.json", *kDone = "done.json";
inline constexpr const char* kMapsOfResult = "maps";
inline constexpr const char* kKeptForStudies = "result";  // the folder of `predict --result`

// Returns "results", "tests" or "studies", in the work folder, for "classify", "test" or "study".
std::filesystem::path folder_of_kind(const std::string& kind);
std::filesystem::path folder_of_task(const Task& task);

// Lists the finished tasks of a `kind`: the request, "number", "command", "when" and "images".
Json list_results(const Project& project, const std::string& kind);
// Returns the done.json of the result `number`: its request and command. Errors as result_folder().
Json describe_result(const Project& project, int number);
// Deletes the folders of the classifications and tests that have failed or were stopped.
void remove_unfinished_results(const Project& project);
// Returns the highest number under `key` ("model" or "upload") in any result or test, or 0. Such a
// number must not be reused, even if its folder is gone.
int highest_in_results(const Project& project, const char* key);

// Returns a finished result's folder, relative to the work folder. HttpError 404 if there is none.
std::filesystem::path result_folder(const Project& project, int number);
// Returns the sorted files in the subfolder `folder` of a result. HttpError 404 if it is absent.
std::vector<std::filesystem::path> files_of_result(const Project& project, int number,
                                                   const char* folder);

}  // namespace frag::workbench
