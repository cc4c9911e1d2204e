// SPDX-License-Identifier: Apache-2.0
//
// Makes any decoder of GIF and BMP files give the indices of their palette. Pure function.
#pragma once

#include <string>
#include <vector>

#include "libfrag/dataset/recipe/label_rule.h"

namespace frag {

// Gives entry i of the first image's palette the opaque grey i, and returns the colours it had.
// Empty if `file` has no palette or ends early.
std::vector<MaskColour> swap_palette_for_indices(std::string& file);

}  // namespace frag
