// SPDX-License-Identifier: Apache-2.0
//
// The requests for images and files. <img> and links cannot send a token, so their URLs have a key.
#pragma once

#include <string>

#include "libfrag/http/server/router.h"
#include "server/workbench/project/project.h"

namespace frag::workbench {

// Adds the GET routes below "/files/KEY/"; the caller checks KEY. `project` must outlive `router`.
void add_view_routes(http::Router& router, Project& project);

}  // namespace frag::workbench
