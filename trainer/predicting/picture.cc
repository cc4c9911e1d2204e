// SPDX-License-Identifier: Apache-2.0
#include "trainer/predicting/picture.h"

#include <algorithm>

namespace frag::trainer {

TileFrame own_part(const Picture& picture, const TileAddress& tile) {
  const AngleGrid& grid = picture.tiling.grids()[tile.angle];
  TileFrame frame = grid.frame(tile.row, tile.column);
  const bool upright = picture.angles[tile.angle].millidegrees == 0;
  // `edge` is the image's, from -edge/2 to edge/2.
  const auto cut = [&](std::int64_t& from, std::int64_t& length, std::int64_t edge, bool first,
                       bool last) {
    const std::int64_t overlap = std::max<std::int64_t>(0, length - picture.stride);
    std::int64_t begin = from + overlap / 2 * kSubpixel;
    std::int64_t end = from + (length - overlap + overlap / 2) * kSubpixel;
    if (first) begin = upright ? -edge * kSubpixel / 2 : from;
    if (last) end = upright ? edge * kSubpixel / 2 : from + length * kSubpixel;
    from = begin;
    length = (end - begin) / kSubpixel;
  };
  cut(frame.x, frame.width, picture.tiling.width(), tile.column == 0,
      tile.column + 1 == grid.columns(tile.row));
  cut(frame.y, frame.height, picture.tiling.height(), tile.row == 0, tile.row + 1 == grid.rows());
  return frame;
}

}  // namespace frag::trainer
