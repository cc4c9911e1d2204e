// SPDX-License-Identifier: Apache-2.0
//
// Prepares a laboratory's state folder, and serves it until a signal ends the program.
#pragma once

#include "server/laboratory/state/options.h"

namespace frag::workbench {

void serve_laboratory(LaboratoryOptions options);

}  // namespace frag::workbench
