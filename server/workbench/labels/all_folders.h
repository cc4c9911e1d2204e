// SPDX-License-Identifier: Apache-2.0
//
// Lets a project learn from all of its folders, and keeps the labels that it has.
#pragma once

#include "server/workbench/project/project.h"

namespace frag::workbench {

// Makes the root the folder of the images. Classes and specimens are then read in each folder as
// they were in the first, and the corrections stay in force. Errors as Project::save().
void learn_from_all_folders(Project& project);

}  // namespace frag::workbench
