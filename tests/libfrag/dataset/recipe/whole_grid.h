// SPDX-License-Identifier: Apache-2.0
//
// The cell grid of a source that is neither cropped nor scaled.
#pragma once

#include "libfrag/dataset/recipe/cell_grid.h"

namespace frag::test {

inline CellGrid whole_grid(std::int64_t width, std::int64_t height, std::int64_t cell) {
  return CellGrid(Placement::whole(width, height), width, height, cell);
}

}  // namespace frag::test
