// SPDX-License-Identifier: Apache-2.0
//
// Notes on a tile that is too large for the images. Pure functions; thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "frag/cut.h"
#include "libfrag/image/geometry/tiling.h"
#include "libfrag/ingest/read/examine.h"

namespace frag {

// The smallest tile that Recipe::validate() accepts.
inline constexpr std::int64_t kSmallestTile = 8;

// Numbers of sources, by width and height.
using SizeCounts = std::map<std::pair<std::int64_t, std::int64_t>, std::uint64_t>;

// Counts the `angles` at which no fragment fits into an image of this size.
std::size_t empty_angles(std::int64_t width, std::int64_t height, std::span<const Angle> angles,
                         const TilingSpec& spec);

// Returns `reason`, with the remedy --tile auto if its image is too small and a smaller tile fits.
Notice with_tile_auto(Notice reason);

// A note that suggests --tile auto if images were skipped as too small for the tile; else empty.
Notice note_on_small_images(const std::vector<UnusedImage>& skipped);

// Advises a smaller tile if most angles yield no fragment in half the sources or more; else empty.
Notice note_on_empty_angles(const SizeCounts& sizes, std::span<const Angle> angles,
                            const TilingSpec& spec);

}  // namespace frag
