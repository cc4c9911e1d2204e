// SPDX-License-Identifier: Apache-2.0
//
// An image as a recipe would cut it.
#pragma once

#include <filesystem>
#include <string>

#include "libfrag/base/json.h"

namespace frag::workbench {

// `recipe` is TOML; its labels and groups are ignored, and no fragment is left out. Errors as
// parse_recipe(); Errc::bad_input with the reason if the file gives no source.

// {"width", "height", "angles": [degrees...], "angle": the number of one, "fragments": at all
// angles, "tiles": [[[x, y]...]...]}: the corners of the tiles at the angle with that number, or at
// the last one.
Json tiles_of(const std::filesystem::path& image, const std::string& recipe, std::size_t angle);

// The image as a JPEG whose longer edge has at most `edge` pixels.
std::string picture_of(const std::filesystem::path& image, const std::string& recipe,
                       std::int64_t edge);

}  // namespace frag::workbench
