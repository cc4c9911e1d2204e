// SPDX-License-Identifier: Apache-2.0
//
// Finds the few classes in masks that have many values. Pure functions.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "libfrag/labels/masks/mask_census.h"

namespace frag {

// Returns the flat colours painted over the images, if the masks are such overlays; else none.
std::vector<MaskColour> paints_over_image(const MaskCensus& census);

// If JPEG or scaling has blurred a few mask values, returns each with its range for --values.
std::vector<std::pair<MaskColour, std::string>> blurred_values(const MaskCensus& census);

}  // namespace frag
