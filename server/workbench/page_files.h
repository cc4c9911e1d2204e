// SPDX-License-Identifier: Apache-2.0
//
// The page's files, embedded by cmake/Embed.cmake: server/workbench/web/ and the shared ones.
#pragma once

#include <vector>

#include "libfrag/http/server/page.h"

namespace frag {

std::vector<http::WebFile> workbench_page_files();

namespace workbench {

// With all of those files; the one with that name answers /.
http::Page page_with_leaflet(std::string_view first);

}  // namespace workbench
}  // namespace frag
