// SPDX-License-Identifier: Apache-2.0
//
// The task "train". `fragtrain auto` always works in the folder "training", so that it cuts only
// what is new; each result is then kept as a model.
#pragma once

#include "server/workbench/project/project.h"
#include "server/workbench/tasks/tasks.h"

namespace frag::workbench {

// Writes the recipe for the project's settings and labels. The model's number is above `used`.
// Errors as input_for_training().
Task prepare_training(Project& project, const Json& asked, int used);
TaskPlan plan_training(Project& project, int number);

// Those of the training that runs; null if it has none.
Json training_curves(const Project& project);

}  // namespace frag::workbench
