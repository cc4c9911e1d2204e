// SPDX-License-Identifier: Apache-2.0
//
// Renames a class in all that was made with it: models, their results and tests, and the studies of
// those results. The texts of reports and the legends of overlays stay as they are.
#pragma once

#include <string>

#include "server/workbench/project/project.h"

namespace frag::workbench {

// Renames the class `from` to `to` in the models, results, tests and studies of the labels `own`
// (kOwnImages or kOwnPixels). A model that has both classes stays as it is, since only a training
// can merge them; in its results, the predictions of `from` become `to`. Call it between tasks.
void rename_in_outputs(Project& project, const std::string& own, const std::string& from,
                       const std::string& to);

}  // namespace frag::workbench
