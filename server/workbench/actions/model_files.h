// SPDX-License-Identifier: Apache-2.0
//
// Saves a model as one file, with its name and colours, and imports such a file (the task "open").
#pragma once

#include <filesystem>
#include <functional>
#include <string>

#include "server/workbench/project/project.h"
#include "server/workbench/tasks/tasks.h"

namespace frag::workbench {

// Returns a model's weights file as bytes, with its name and colours. Errors as model_folder().
std::string model_as_file(const Project& project, int number);
// Returns the bytes of the weights `file` with the model card edited by `change`; writes nothing.
std::string with_other_card(const std::filesystem::path& file,
                            const std::function<void(Json&)>& change);

// Prepares the import of a model, whose number will be above `used`. `asked` has the number of an
// "upload" with the weights and any module.pt, and perhaps "trust". HttpError 400 if the upload has
// other files; errors as Consents::check_module().
Task prepare_opening(Project& project, const Json& asked, int used);
TaskPlan plan_opening(Project& project, int number);

}  // namespace frag::workbench
