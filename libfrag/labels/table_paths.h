// SPDX-License-Identifier: Apache-2.0
//
// Finds the images that a table names loosely: without extension, without folder, or in another
// letter case. Pure functions.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <vector>

#include "libfrag/labels/label_row.h"

namespace frag {

// "a/b" for "a/b.png" and "a/b.ome.tif".
std::string without_image_extension(const std::string& path);

// Gives each row whose path is not in `files` (sorted) the one image that it can mean, among those
// that no row names exactly. Returns a note on this, or "". Errc::bad_input with `name` and the
// line if a path can mean several images.
std::string complete_paths(std::vector<LabelRow>& rows, const std::string& name,
                           std::span<const std::string> files,
                           const std::function<bool(const std::string&)>& is_image);

}  // namespace frag
