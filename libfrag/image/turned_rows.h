// SPDX-License-Identifier: Apache-2.0
//
// Renders all tiles of a rotated source image, faster than one by one because overlapping pixels
// are rendered once. A row of tiles is rendered as one strip, which reuses the lines shared with
// the row above if both start at the same x. The pixels equal those of render_tile().
#pragma once

#include <cstdint>
#include <functional>

#include "libfrag/image/geometry/tiling.h"
#include "libfrag/image/image.h"
#include "libfrag/image/render.h"

namespace frag {

// A range of tile rows: [first, last).
struct TileRows {
  std::uint32_t first = 0, last = 0;
};

// Not thread-safe: use one per thread, and give it consecutive rows. Keeps its memory (a strip and
// a tile) between calls.
class TurnedRows {
 public:
  // Receives the number of a tile in the grid, and its pixels, which are valid during the call.
  using TakeTile = std::function<void(std::uint64_t tile, const Image& pixels)>;

  // Calls `take` for every tile of `rows`, in the order of the grid. `grid` must be for the size of
  // the source and `angle`. Exceptions from `take` are passed on.
  void render(const Image& source, const Angle& angle, const AngleGrid& grid, TileRows rows,
              const TakeTile& take);
  // The same for all rows.
  void render(const Image& source, const Angle& angle, const AngleGrid& grid,
              const TakeTile& take) {
    render(source, angle, grid, {0, grid.rows()}, take);
  }

 private:
  Image strip_, lines_, tile_;
};

}  // namespace frag
