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

// The upright grid for tiles of that edge; 0: the whole image. Tiles overlap as little as they can,
// and shrink to the shorter edge of a smaller image.
Tiling view_grid(std::int64_t width, std::int64_t height, std::int64_t tile);
// The same for that scale, whose tiles may be central.
Tiling view_grid(std::int64_t width, std::int64_t height, const ViewScale& scale);
// Side by side, as many as fit.
inline TilingSpec central_tiles(std::int64_t tile) {
  return {.fit = Fit::largest, .tile = tile, .stride = tile, .anchor = Anchor::center};
}

// The numbers of a source's fragments that have a class, at the angle with that index.
std::vector<std::uint64_t> kept_tiles(const Catalog& catalog, std::uint32_t source,
                                      std::size_t angle);

// The tiles of `grid` whose centre lies in one of the fragments `kept`, which are ascending numbers
// in an upright grid of the same image. All tiles if none does, or if `kept` is a whole grid.
std::vector<std::uint64_t> tiles_within(const Tiling& grid, const Tiling& fragments,
                                        std::span<const std::uint64_t> kept);

// At most `most` of the tiles, from all parts of the list, in their order.
std::vector<std::uint64_t> some_tiles(std::span<const std::uint64_t> tiles, std::int64_t most);

// The same for the views of that scale. A network of its own sees a whole image, or fewer central
// tiles, in `most` turns.
std::vector<std::uint64_t> views_among(std::span<const std::uint64_t> tiles,
                                       const ViewScale& scale);

// If `turned`, tile number k is rotated counter-clockwise by k quarter turns. Numbers beyond the
// grid begin again with its first tile, so 1 is a whole image after one quarter turn.
TileView view_of_tile(const Tiling& grid, std::uint64_t number, bool turned);

// The same tile as pixels, resized for that scale unless that has a network of its own.
// Errc::bad_input for damaged pixels.
Image render_view(const DecodedSource& pixels, const Tiling& grid, std::uint64_t number,
                  const ViewScale& scale);

// The series in a FeatureStore of those views, for a source with that pixels_key().
std::string series_of_views(const std::string& pixels, const ViewScale& scale);

// Calls take(some, render(some)) for the tiles, some at a time and in order, while another thread
// renders the next ones.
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
