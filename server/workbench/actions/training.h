// SPDX-License-Identifier: Apache-2.0
//
// The task "train". `fragtrain auto` always works in the folder "training", so that it cuts only
// new images. The output of each run is then copied to a numbered model.
#pragma once

#include "server/workbench/project/project.h"
#include "server/workbench/tasks/tasks.h"

namespace frag::workbench {

// Writes the recipe for the project's settings and labels, and returns the training's task. The
// model's number will be above `used`. Errors as input_for_training().
Task prepare_training(Project& project, const Json& asked, int used);
TaskPlan plan_training(Project& project, int number);

// Returns the rows of the running training's curves.csv, the header first; null if there is none.
Json training_curves(const Project& project);

}  // namespace frag::workbench
