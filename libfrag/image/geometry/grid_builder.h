// SPDX-License-Identifier: Apache-2.0
//
// Lays out the rows of one AngleGrid: the arithmetic of the four fits. Private to
// libfrag/image/geometry.
#pragma once

#include <cstdint>

#include "libfrag/image/geometry/tiling.h"

namespace frag {

// Position of tile `index` of `count` in a run whose last tile starts `span` after its first
// (1/4096 pixel): floor(index span / (count - 1)), rounded down to a whole pixel. Runs that are not
// spread have exactly the stride.
constexpr std::int64_t step_of(std::int64_t index, std::int64_t count, std::int64_t span) {
  return count < 2 ? 0 : index * span / (count - 1) / kSubpixel * kSubpixel;
}

class GridBuilder {
 public:
  GridBuilder(AngleGrid& target, std::int64_t source_width, std::int64_t source_height,
              const Angle& at, const TilingSpec& with);

  void build();

 private:
  void build_whole();
  void build_cover();
  // A full grid from the top left of a centred rectangle; sizes in 1/4096 pixel.
  void build_rectangle(std::int64_t rect_width, std::int64_t rect_height);
  void build_inscribed();
  void build_largest();

  // Number of tiles that fit next to each other in `length` (1/4096 pixel).
  std::int64_t tiles_in(std::int64_t length) const;

  // A run of tiles in 1/4096 pixel: offset of the first tile, and distance from the first to the
  // last.
  struct Run {
    std::int64_t shift, span;
  };
  // `count` tiles, with `room` for moving the first corner.
  Run anchored(std::int64_t count, std::int64_t room) const;
  // A row that begins at `left`; its last tile may lie up to `room` further on.
  void add_row(std::int64_t top, std::int64_t left, std::int64_t tiles, std::int64_t room);

  AngleGrid& grid_;
  const std::int64_t width_, height_;
  // magnitudes: a rotated rectangle looks the same in all four quadrants...
  const std::int64_t cosine_, sine_;
  const bool same_sign_;  // ... except for the direction in which it leans
  const TilingSpec& spec_;
};

}  // namespace frag
