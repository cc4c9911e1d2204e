// SPDX-License-Identifier: Apache-2.0
//
// Runs `frag laboratory` and its subcommands, whose arguments `frag` has already checked.
#pragma once

#include "libfrag/base/json.h"

namespace frag::workbench {

// Runs `asked["do"]`, which is "serve" or a subcommand. tools/laboratory.cc writes the other keys.
void run_laboratory(const Json& asked);

}  // namespace frag::workbench
