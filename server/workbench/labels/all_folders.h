// SPDX-License-Identifier: Apache-2.0
//
// Widens a project from one folder of images to all of its folders, and keeps its labels.
#pragma once

#include "server/workbench/project/project.h"

namespace frag::workbench {

// Sets the folder of images to the project's root, and rewrites the rules for classes and specimens
// so that they apply in each folder. Corrections stay in force. Errors as Project::save().
void learn_from_all_folders(Project& project);

}  // namespace frag::workbench
