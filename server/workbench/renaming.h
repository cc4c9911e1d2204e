// SPDX-License-Identifier: Apache-2.0
//
// Gives a class a new name in what was made with it: models, their results and tests, and the
// studies of those. Texts for people, such as the report of a training, keep their words.
#pragma once

#include <string>

#include "server/workbench/project.h"

namespace frag::workbench {

// `own` is kOwnImages or kOwnPixels. It leaves a model that has both classes as it is, because only
// a training can merge them. Call it between tasks.
void rename_in_outputs(Project& project, const std::string& own, const std::string& from,
                       const std::string& to);

}  // namespace frag::workbench
