// SPDX-License-Identifier: Apache-2.0
//
// The tasks "classify" and "test", which apply a model to uploads and folders.
#pragma once

#include <filesystem>
#include <vector>

#include "server/workbench/project/project.h"
#include "server/workbench/tasks/result_folders.h"

namespace frag::workbench {

// The table in a result's folder that gives the pixel `value` of each `class` in the label images.
inline constexpr const char* kLabelValues = "label-values.csv";

// Lists the "key" and "help" of each option that reads new images differently than in training.
Json options_of_reading();
// Returns the names of the images in the "upload" or "folder" of `asked`. Channel files that the
// project joins count as one image. HttpError 404 if the upload or folder does not exist.
std::vector<std::string> images_to_apply_to(const Project& project, const Json& asked);

// Stores a request to apply a model, and returns its task. `asked` has "do" ("classify" or "test"),
// the number of a "model", and an "upload" number or a "folder" below the root; or, as "resume",
// the number of an unfinished task. HttpError 404 if one is unknown; see Consents::check_module().
Task prepare_applying(Project& project, const Json& asked);
TaskPlan plan_applying(Project& project, const Task& task);

// Runs the `model` on one `image` of `asked`, and returns the GeoJSON `outlines`; for a slide, only
// in a `box` around the pixel `at`. Errors as prepare_applying() and run_child().
Json outlines_by_model(Project& project, Json asked);

// Deletes a result, and its upload unless another result, a review or a stroke needs the upload.
void remove_result(Project& project, int number);
// Returns the command that writes only the maps of the result `number`, into `folder`.
std::vector<std::string> command_for_maps(Project& project, int number,
                                          const std::filesystem::path& folder);

}  // namespace frag::workbench
