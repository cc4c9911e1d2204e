// SPDX-License-Identifier: Apache-2.0
//
// What `frag laboratory` and its subcommands do, with the arguments that it has checked.
#pragma once

#include "libfrag/base/json.h"

namespace frag::workbench {

// `asked` has "do", which is "serve" or the subcommand, and the keys that tools/laboratory.cc
// writes.
void run_laboratory(const Json& asked);

}  // namespace frag::workbench
