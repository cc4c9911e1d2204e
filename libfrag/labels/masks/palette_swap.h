// SPDX-License-Identifier: Apache-2.0
//
// Makes any decoder of GIF and BMP files give the indices of their palette. Pure function.
#pragma once

#include <string>
#include <vector>

#include "libfrag/dataset/recipe/label_rule.h"

namespace frag {

// Sets entry i of the first palette in `file`, the bytes of a GIF or BMP, to the opaque grey i.
// Returns the original colours; none if the file has no palette or ends early.
std::vector<MaskColour> swap_palette_for_indices(std::string& file);

}  // namespace frag
