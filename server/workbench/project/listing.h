// SPDX-License-Identifier: Apache-2.0
//
// Lists a folder's images with the class and group that the settings give each. Opens no image.
#pragma once

#include <filesystem>
#include <string>

#include "libfrag/labels/labels.h"
#include "server/workbench/project/settings.h"

namespace frag::workbench {

// Returns an entry's unique name: "a.tif", or "a.tif#2#0,0,64,64" if it has a page and a box.
std::string entry_name(const LabelledFile& entry);

// Returns the answer to GET /v1/images (server/workbench/requests.md). If the settings do not fit
// the files, "problem" says why, and all images are listed as left out.
Json list_images(const std::filesystem::path& images, const Settings& settings);

}  // namespace frag::workbench
