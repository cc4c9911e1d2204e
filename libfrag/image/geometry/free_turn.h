// SPDX-License-Identifier: Apache-2.0
//
// A tile rotated about its own centre to an angle outside the grid. Augmentation renders it from
// the source itself, so that no corner is black. Integer arithmetic; pure functions, thread-safe.
#pragma once

#include <cstdint>
#include <optional>

#include "libfrag/image/geometry/tiling.h"

namespace frag {

// What to do with a rotated tile that would extend beyond the source.
enum class BeyondEdge {
  move_inwards,  // by the least distance needed: at most (sqrt(2) - 1) / 2 of its edge
  refuse,        // for tiles whose class depends on their position
};

// The frame at angle `to` with the size and centre (a point of the source of width x height pixels)
// of `frame`, which has the angle `from`. It lies inside the source to within 1/4096 pixel. Nullopt
// if it would extend beyond the source and must not move, or if the source is too small for it at
// that angle.
std::optional<TileFrame> turned_frame(std::int64_t width, std::int64_t height, const Angle& from,
                                      const TileFrame& frame, const Angle& to, BeyondEdge beyond);

// A square of `edge` pixels at `angle` around the point (x, y) of the source, which first moves to
// at least `inset` pixels from the source's edges, or else to its middle. The square may extend
// beyond the source. At angle 0, it lies on whole pixels.
struct SquarePlace {
  std::int64_t x = 0, y = 0, edge = 1, inset = 0;
};
TileFrame frame_around(std::int64_t width, std::int64_t height, const SquarePlace& place,
                       const Angle& angle);

}  // namespace frag
