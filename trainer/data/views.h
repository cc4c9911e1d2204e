// SPDX-License-Identifier: Apache-2.0
//
// Where the views of an image lie (docs/reference/auto.md). A view is a fragment: a tile of a grid
// that covers the image.
#pragma once

#include <cstdint>
#include <future>
#include <span>
#include <vector>

#include "libfrag/dataset/renderer.h"
#include "trainer/data/settings/view_plan.h"

namespace frag::trainer {

// The upright grid of tiles of `tile` px that covers an image; 0: the whole image is one tile.
// Tiles overlap as little as they can, and shrink to the shorter edge of a smaller image.
Tiling view_grid(std::int64_t width, std::int64_t height, std::int64_t tile);
// The grid of the views of `scale`: tiles that cover the image, or that adjoin in its middle.
Tiling view_grid(std::int64_t width, std::int64_t height, const ViewScale& scale);
// A tiling with as many tiles of `tile` px as fit without overlap, centred in the image.
inline TilingSpec central_tiles(std::int64_t tile) {
  return {.fit = Fit::largest, .tile = tile, .stride = tile, .anchor = Anchor::center};
}

// The tile numbers of the fragments of `source` that have a class, at the angle of that index.
std::vector<std::uint64_t> kept_tiles(const Catalog& catalog, std::uint32_t source,
                                      std::size_t angle);

// The tiles of `grid` whose centre lies in one of the tiles `kept` (ascending) of `fragments`, an
// upright grid of the same image. All tiles if none does, or if `kept` is a whole grid.
std::vector<std::uint64_t> tiles_within(const Tiling& grid, const Tiling& fragments,
                                        std::span<const std::uint64_t> kept);

// Picks at most `most` of `tiles`, spread over the whole list, and keeps their order.
std::vector<std::uint64_t> some_tiles(std::span<const std::uint64_t> tiles, std::int64_t most);

// Picks the at most scale.most `tiles` that become views. If a scale with its own network has the
// whole image or too few central tiles, returns 0 to most - 1, which repeats them in turns.
std::vector<std::uint64_t> views_among(std::span<const std::uint64_t> tiles,
                                       const ViewScale& scale);

// The angle and frame of tile `number`. With `turned`, it is rotated counter-clockwise by `number`
// quarter turns. Numbers wrap around the grid, so 1 is a whole image after one turn.
TileView view_of_tile(const Tiling& grid, std::uint64_t number, bool turned);

// Renders tile `number` of `grid`, resized to scale.input unless the scale has its own network.
// Errc::bad_input for damaged pixels.
Image render_view(const DecodedSource& pixels, const Tiling& grid, std::uint64_t number,
                  const ViewScale& scale);

// The FeatureStore series for the views of `scale` of the source whose pixels_key() is `pixels`.
std::string series_of_views(const std::string& pixels, const ViewScale& scale);

// Calls take(batch, render(batch)) for each batch of up to 64 `tiles`, in order. Meanwhile another
// thread renders the next batch.
template <class Render, class Take>
void in_batches(std::span<const std::uint64_t> tiles, const Render& render, const Take& take) {
  constexpr std::size_t kAtOnce = 64;
  const auto first = [&] { return tiles.first(std::min(kAtOnce, tiles.size())); };
  auto next = std::async(std::launch::deferred, render, first());
  while (!tiles.empty()) {
    const auto rendered = next.get();
    const std::span<const std::uint64_t> some = first();
    tiles = tiles.subspan(some.size());
    if (!tiles.empty()) next = std::async(std::launch::async, render, first());
    take(some, rendered);
  }
}

}  // namespace frag::trainer
