// SPDX-License-Identifier: Apache-2.0
//
// What the viewer draws over an image, in the pixels of its page. Pure except for reading files.
#pragma once

#include <cstddef>
#include <filesystem>
#include <optional>

#include "server/workbench/project/settings.h"
#include "server/workbench/viewing/shown_image.h"

namespace frag::workbench {

// {"tile", "angles", "all": at this angle, "used": the box that is cut, "tiles": [[[x, y]...]...]}:
// the corners of the fragments at angle number `angle` that reach into `view`; null if there are
// too many to draw. `box` is the one that a table gives to the image.
Json fragments_in(const ShownImage& image, const std::optional<Box>& box, const Settings& settings,
                  std::size_t angle, const Box& view);

// {"regions": [{"class", "rings": [[[x, y]...]...]}...], "notes"}. Errors as show_outlines().
Json outlines_on(const ShownImage& image, const std::filesystem::path& file, const Recipe& recipe);

// {"classes", "columns", "rows", "width", "height": that the cells cover, "cells": a class number
// each, in base 64, "notes"}. Errors as MaskFile.
Json mask_on(const ShownImage& image, const LabelledFile& row, const Recipe& recipe);

}  // namespace frag::workbench
