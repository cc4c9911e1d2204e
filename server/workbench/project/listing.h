// SPDX-License-Identifier: Apache-2.0
//
// The images of a folder with the classes and groups that settings give them. No image is opened.
#pragma once

#include <filesystem>
#include <string>

#include "libfrag/labels/labels.h"
#include "server/workbench/project/settings.h"

namespace frag::workbench {

// "a.tif", or "a.tif#2#0,0,64,64" if a table gives a page and a box.
std::string entry_name(const LabelledFile& entry);

// The answer to GET /v1/images (server/workbench/requests.md). If the settings do not fit the
// files, it has the "problem", and all images are left out.
Json list_images(const std::filesystem::path& images, const Settings& settings);

}  // namespace frag::workbench
