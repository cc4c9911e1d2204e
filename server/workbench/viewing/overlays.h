// SPDX-License-Identifier: Apache-2.0
//
// The fragments, outlines and masks that the viewer draws over an image, in its full-size pixels.
#pragma once

#include <cstddef>
#include <filesystem>
#include <optional>

#include "server/workbench/project/settings.h"
#include "server/workbench/viewing/shown_image.h"

namespace frag::workbench {

// Returns how `image` would be cut at angle number `angle`: the "tile" edge, the "angles", the
// count of "all" fragments, the "used" box, and as "tiles" the corners [x, y] of each fragment near
// `view` (null if there are too many to draw). `box` is the crop that a table gives to the image.
Json fragments_in(const ShownImage& image, const std::optional<Box>& box, const Settings& settings,
                  std::size_t angle, const Box& view);

// Reads the annotations in `file`, and returns {"regions": [{"class", "rings": [[[x,
// y]...]...]}...], "notes"}. Errors as show_outlines().
Json outlines_on(const ShownImage& image, const std::filesystem::path& file, const Recipe& recipe);

// Returns the mask of `row` as a coarse grid: "columns", "rows", the "width" and "height" that it
// covers, "cells" (a class number each, in base64), "classes" and "notes". Errors as MaskFile.
Json mask_on(const ShownImage& image, const LabelledFile& row, const Recipe& recipe);

}  // namespace frag::workbench
