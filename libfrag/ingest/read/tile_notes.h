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

// How many of `angles` give an image of this size no fragment.
std::size_t empty_angles(std::int64_t width, std::int64_t height, std::span<const Angle> angles,
                         const TilingSpec& spec);

// Adds the remedy --tile auto if that would help.
Notice with_tile_auto(Notice reason);

// Points to --tile auto if images were left out for their size; otherwise empty.
Notice note_on_small_images(const std::vector<UnusedImage>& skipped);

// Empty unless most angles give no fragment in at least half of the sources.
Notice note_on_empty_angles(const SizeCounts& sizes, std::span<const Angle> angles,
                            const TilingSpec& spec);

}  // namespace frag
