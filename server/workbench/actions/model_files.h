// SPDX-License-Identifier: Apache-2.0
//
// A model as one file for a colleague, with its name and colours, and the task "open" for such a
// file.
#pragma once

#include <filesystem>
#include <functional>
#include <string>

#include "server/workbench/project/project.h"
#include "server/workbench/tasks/tasks.h"

namespace frag::workbench {

// Its weights, which every command takes. Errors as model_folder().
std::string model_as_file(const Project& project, int number);
// The bytes of a file of weights, after `change` has edited its model card.
std::string with_other_card(const std::filesystem::path& file,
                            const std::function<void(Json&)>& change);

// `asked` has the number of an "upload" with the file, and any module.pt, and perhaps "trust". The
// model's number is above `used`. HttpError 400 for other uploads; errors as
// Consents::check_module().
Task prepare_opening(Project& project, const Json& asked, int used);
TaskPlan plan_opening(Project& project, int number);

}  // namespace frag::workbench
