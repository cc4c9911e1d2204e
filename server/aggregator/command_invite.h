// SPDX-License-Identifier: Apache-2.0
//
// `fragagg invite`: writes the file with which a worker or the owner of jobs joins over TLS.
#pragma once

#include "libfrag/cli/command.h"

namespace frag::aggregator {

void add_invite_command(cli::Command& program);

}  // namespace frag::aggregator
