// SPDX-License-Identifier: Apache-2.0
//
// The requests by which the operator's commands reach the running server. Commands and server come
// from one installation, so these requests may change with any release.
#pragma once

#include <string>

#include "libfrag/http/server/router.h"
#include "server/laboratory/hosting/queue.h"

namespace frag::workbench {

// Adds POST /operator/tasks, /stop, /delete and /withdraw, which require the bearer `token`.
// `services`, `projects` and `queue` must outlive `router`.
void add_operator_routes(http::Router& router, const std::string& token,
                         const SharedServices& services, Projects& projects, Queue& queue);

}  // namespace frag::workbench
