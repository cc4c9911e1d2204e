// SPDX-License-Identifier: Apache-2.0
//
// The requests for images and files. Neither <img> nor a link can send a token, so their addresses
// have a key that only the page knows.
#pragma once

#include <string>

#include "libfrag/http/server/router.h"
#include "server/workbench/project/project.h"

namespace frag::workbench {

// Answers below "/files/KEY/"; the caller checks the key. `project` must outlive `router`.
void add_view_routes(http::Router& router, Project& project);

}  // namespace frag::workbench
