// SPDX-License-Identifier: Apache-2.0
//
// The tasks "classify" and "test", which apply a model to uploads and folders.
#pragma once

#include <filesystem>
#include <vector>

#include "server/workbench/project/project.h"
#include "server/workbench/tasks/result_folders.h"

namespace frag::workbench {

// In the folder of a result: the `value` of each `class` in its label images.
inline constexpr const char* kLabelValues = "label-values.csv";

// The "key" and "help" of each option by which new images may be read otherwise than in training.
Json options_of_reading();
// The names of the images in the "upload" or "folder" of `asked`. Channel files that the project
// joins are one image. HttpError 404.
std::vector<std::string> images_to_apply_to(const Project& project, const Json& asked);

// `asked` has the kind of task as "do", the number of a "model", and that of an "upload" or a
// "folder" below the root. HttpError 404 if one does not exist; errors as Consents::check_module().
// With "resume", the number of an unfinished task of that kind, it goes on with that one.
Task prepare_applying(Project& project, const Json& asked);
TaskPlan plan_applying(Project& project, const Task& task);

// The GeoJSON `outlines` that "classify" would write for one `image` of `asked`. Of a slide, they
// cover a `box` around the pixel `at`. Errors as prepare_applying() and run_child().
Json outlines_by_model(Project& project, Json asked);

// With its upload, unless another result, a reviewed prediction or a stroke needs that.
void remove_result(Project& project, int number);
// The command that writes only the maps of a result, into `folder`.
std::vector<std::string> command_for_maps(Project& project, int number,
                                          const std::filesystem::path& folder);

}  // namespace frag::workbench
