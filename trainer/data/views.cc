// SPDX-License-Identifier: Apache-2.0
#include "trainer/data/views.h"

#include <algorithm>
#include <array>
#include <numeric>
#include <utility>

#include "libfrag/base/digest.h"
#include "libfrag/base/scattered.h"
#include "libfrag/image/bicubic.h"
#include "libfrag/image/render.h"

namespace frag::trainer {
namespace {

// The largest stride at which tiles leave out no more than a tenth of a tile.
std::int64_t covering_stride(std::int64_t length, std::int64_t tile) {
  const std::int64_t count = (10 * length + 9 * tile - 1) / (10 * tile);
  return count < 2 ? tile : (length - tile) / (count - 1);
}

// The range of the ascending `centres` that lie in [from, from + length).
std::pair<std::size_t, std::size_t> centres_in(const std::vector<std::int64_t>& centres,
                                               std::int64_t from, std::int64_t length) {
  const auto place = [&](std::int64_t at) {
    return static_cast<std::size_t>(std::ranges::lower_bound(centres, at) - centres.begin());
  };
  return {place(from), place(from + length * kSubpixel)};
}

}  // namespace

Tiling view_grid(std::int64_t width, std::int64_t height, std::int64_t tile) {
  const std::array upright{Angle()};
  if (tile == 0) return {width, height, upright, {.fit = Fit::whole}};
  tile = std::min({tile, width, height});
  const std::int64_t covering =
      std::min(covering_stride(width, tile), covering_stride(height, tile));
  const TilingSpec spec{.fit = Fit::largest,
                        .tile = tile,
                        .stride = std::max(covering, (tile + 1) / 2),
                        .anchor = Anchor::spread};
  return {width, height, upright, spec};
}

Tiling view_grid(std::int64_t width, std::int64_t height, const ViewScale& scale) {
  if (!scale.central || scale.tile == 0) return view_grid(width, height, scale.tile);
  return {width, height, std::array{Angle()}, central_tiles(std::min({scale.tile, width, height}))};
}

std::vector<std::uint64_t> kept_tiles(const Catalog& catalog, std::uint32_t source,
                                      std::size_t angle) {
  const Tiling& tiling = catalog.tiling(source);
  std::vector<std::uint64_t> tiles(tiling.grids()[angle].tiles());
  std::iota(tiles.begin(), tiles.end(),
            tiling.number_of({static_cast<std::uint32_t>(angle), 0, 0}));
  const FragmentId first = catalog.sources().first_fragment(source);
  std::erase_if(tiles, [&](std::uint64_t number) { return !catalog.class_of(first + number); });
  return tiles;
}

std::vector<std::uint64_t> tiles_within(const Tiling& grid, const Tiling& fragments,
                                        std::span<const std::uint64_t> kept) {
  std::vector<std::uint64_t> all(grid.tiles());
  std::iota(all.begin(), all.end(), 0);
  if (kept.empty() ||
      kept.size() == fragments.grids()[fragments.locate(kept.front()).angle].tiles())
    return all;
  const AngleGrid& cells = grid.grids().front();
  const TileFrame first = cells.frame(0, 0);
  std::vector<std::int64_t> xs(cells.columns(0)), ys(cells.rows());
  for (std::uint32_t i = 0; i < xs.size(); ++i)
    xs[i] = cells.frame(0, i).x + first.width * kSubpixel / 2;
  for (std::uint32_t i = 0; i < ys.size(); ++i)
    ys[i] = cells.frame(i, 0).y + first.height * kSubpixel / 2;
  std::vector<bool> within(all.size());
  for (const std::uint64_t number : kept) {
    const TileFrame frame = fragments.frame(fragments.locate(number));
    const auto [left, right] = centres_in(xs, frame.x, frame.width);
    const auto [top, bottom] = centres_in(ys, frame.y, frame.height);
    for (std::size_t row = top; row < bottom; ++row) {
      for (std::size_t column = left; column < right; ++column)
        within[row * xs.size() + column] = true;
    }
  }
  if (std::ranges::contains(within, true))
    std::erase_if(all, [&](std::uint64_t number) { return !within[number]; });
  return all;
}

std::vector<std::uint64_t> some_tiles(std::span<const std::uint64_t> tiles, std::int64_t most) {
  std::vector<std::uint64_t> some = scattered(tiles.size(), static_cast<std::uint64_t>(most));
  for (std::uint64_t& place : some) place = tiles[place];
  return some;
}

std::vector<std::uint64_t> views_among(std::span<const std::uint64_t> tiles,
                                       const ViewScale& scale) {
  const bool repeats = scale.tile == 0 || (scale.central && std::ssize(tiles) < scale.most);
  if (!repeats || scale.network.is_null()) return some_tiles(tiles, scale.most);
  std::vector<std::uint64_t> turns(static_cast<std::size_t>(scale.most));
  std::iota(turns.begin(), turns.end(), 0);
  return turns;
}

TileView view_of_tile(const Tiling& grid, std::uint64_t number, bool turned) {
  TileFrame frame = grid.frame(grid.locate(number % grid.tiles()));
  const auto turns = static_cast<std::int64_t>(turned ? number % 4 : 0);
  for (std::int64_t turn = 0; turn < turns; ++turn)
    frame = {frame.y, -frame.x - frame.width * kSubpixel, frame.height, frame.width};
  return {make_angle(turns * 90'000), frame};
}

Image render_view(const DecodedSource& pixels, const Tiling& grid, std::uint64_t number,
                  const ViewScale& scale) {
  // A slide is not read at full resolution for a view of all of it.
  constexpr std::int64_t kOverviewEdge = 2048;
  Image view = scale.tile == 0 && pixels.by_region
                   ? pixels.by_region->overview(kOverviewEdge)
                   : FragmentRenderer::render(pixels, view_of_tile(grid, number, scale.turned));
  if (!scale.network.is_null()) return view;
  return resize_bicubic(view, scale.input, scale.input);
}

std::string series_of_views(const std::string& pixels, const ViewScale& scale) {
  return xxh3_128_hex(
      pixels + Json{"views", kRendererVersion, scale.tile, scale.input, scale.turned}.dump());
}

}  // namespace frag::trainer
