// SPDX-License-Identifier: Apache-2.0
//
// Finds the areas of a bright-field image that the scanner skipped and a converter filled with
// black. Pure function; thread-safe.
#pragma once

#include <cstdint>
#include <vector>

#include "libfrag/dataset/recipe/detail_map.h"

namespace frag {

// For each of `cells`, in rows of `columns`, whether it is unscanned; empty if no cell is.
//
// An area is unscanned if it has at least 64 connected cells with a mean of at most 4, and either
// touches the image's edge or the rest of the image has a specimen of its own. The cells around it
// count too, because they are partly black. Dim images and black on pure white have no such areas.
std::vector<bool> unscanned_cells(const std::vector<DetailCell>& cells, std::int64_t columns);

}  // namespace frag
