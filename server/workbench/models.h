// SPDX-License-Identifier: Apache-2.0
//
// The classifiers of a project. `fragtrain auto` always works in the folder "training", so that it
// cuts only what is new; each result is then kept in a folder of its own.
#pragma once

#include "server/workbench/project.h"
#include "server/workbench/tasks.h"

namespace frag::workbench {

// Writes the recipe for the project's settings and corrections. The model's number is above
// `used`. Errors as keys_for_training().
Task prepare_training(const Project& project, int used);
TaskPlan plan_training(const Project& project, int number);

// Below the work folder. HttpError 404 if there is no such model.
std::filesystem::path model_folder(const Project& project, int number);

// docs/reference/workbench.md has the keys.
Json list_models(const Project& project);
Json describe_model(const Project& project, int number);
// Those of the training that runs; null if it has none.
Json training_curves(const Project& project);

}  // namespace frag::workbench
