// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/input/picture.h"

#include <algorithm>

#include "libfrag/dataset/renderer.h"

namespace frag::trainer {

TileFrame own_part(const Picture& picture, const TileAddress& tile) {
  const AngleGrid& grid = picture.tiling.grids()[tile.angle];
  TileFrame frame = grid.frame(tile.row, tile.column);
  const bool upright = picture.angles[tile.angle].millidegrees == 0;
  // `edge` is the image's, from -edge/2 to edge/2. `before` and `after` are where neighbours begin.
  using Place = std::optional<std::int64_t>;
  const auto cut = [&](std::int64_t& from, std::int64_t& length, std::int64_t edge, Place before,
                       Place after) {
    const auto overlap = [&](std::int64_t distance) {
      return std::max<std::int64_t>(0, length - distance / kSubpixel);
    };
    std::int64_t begin = upright ? -edge * kSubpixel / 2 : from;
    std::int64_t end = upright ? edge * kSubpixel / 2 : from + length * kSubpixel;
    if (before) begin = from + overlap(from - *before) / 2 * kSubpixel;
    if (after) end = from + (length - (overlap(*after - from) + 1) / 2) * kSubpixel;
    from = begin;
    length = (end - begin) / kSubpixel;
  };
  const auto left_of = [&](std::uint32_t column) {
    return column < grid.columns(tile.row) ? Place(grid.frame(tile.row, column).x) : std::nullopt;
  };
  const auto top_of = [&](std::uint32_t row) {
    return row < grid.rows() ? Place(grid.frame(row, 0).y) : std::nullopt;
  };
  // Before the first one, the unsigned number is beyond the last.
  cut(frame.x, frame.width, picture.tiling.width(), left_of(tile.column - 1),
      left_of(tile.column + 1));
  cut(frame.y, frame.height, picture.tiling.height(), top_of(tile.row - 1), top_of(tile.row + 1));
  return frame;
}

Image overview_of_slide(const Picture& picture, std::int64_t edge) {
  return (picture.coarse ? picture.coarse : picture.pixels->by_region).value().overview(edge);
}

Image render_tile(const Picture& picture, std::uint64_t number) {
  const TileAddress tile = picture.tiling.locate(number);
  return FragmentRenderer::render(*picture.pixels,
                                  {picture.angles[tile.angle], picture.tiling.frame(tile)});
}

}  // namespace frag::trainer
