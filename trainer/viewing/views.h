// SPDX-License-Identifier: Apache-2.0
//
// Where the views of an image lie (docs/reference/auto.md). A view is a fragment: a tile of a grid
// that covers the image. Pure functions.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "libfrag/dataset/renderer.h"
#include "trainer/settings/view_plan.h"

namespace frag::trainer {

// The upright grid for tiles of that edge; 0: the whole image. Tiles overlap as little as they can,
// and shrink to the shorter edge of a smaller image.
Tiling view_grid(std::int64_t width, std::int64_t height, std::int64_t tile);

// The tiles of `grid` whose centre lies in one of the fragments `kept`, which are ascending numbers
// in an upright grid of the same image. All tiles if none does, or if `kept` is a whole grid.
std::vector<std::uint64_t> tiles_within(const Tiling& grid, const Tiling& fragments,
                                        std::span<const std::uint64_t> kept);

// At most `most` of the tiles, from all parts of the list, in their order.
std::vector<std::uint64_t> some_tiles(std::span<const std::uint64_t> tiles, std::int64_t most);

// If `turned`, tile number k is rotated counter-clockwise by k quarter turns.
TileView view_of_tile(const Tiling& grid, std::uint64_t number, bool turned);

}  // namespace frag::trainer
