// SPDX-License-Identifier: Apache-2.0
#include "trainer/data/window.h"

#include <algorithm>
#include <cmath>

#include "libfrag/base/random.h"
#include "libfrag/export/fragment_table.h"
#include "libfrag/image/geometry/free_turn.h"

namespace frag::trainer {

TileView window_of(const Catalog& catalog, FragmentId id, std::int64_t edge, std::uint64_t seed,
                   const Augmentation& augment) {
  constexpr double kMostZoom = 0.2;
  // Interpolation blurs, so some windows keep the pixels that a prediction will see.
  constexpr double kShareUnturned = 0.25;
  const FragmentAddress address = catalog.locate(id);
  const Tiling& tiling = catalog.tiling(address.source);
  const SourcePoint centre = place_of(catalog, address).centre;
  SquarePlace place{centre.x / kPositionUnit, centre.y / kPositionUnit, edge, edge / 2};
  Angle angle;
  SplitMix64 random(mix64(~seed));
  const auto up_to = [&random](double most) { return most * (2 * random.uniform() - 1); };
  const TileFrame tile = tiling.frame(address.tile);
  place.x += std::llround(up_to(static_cast<double>(std::max(tile.width, edge / 2)) / 2));
  place.y += std::llround(up_to(static_cast<double>(std::max(tile.height, edge / 2)) / 2));
  if (augment.rotate && random.uniform() >= kShareUnturned) {
    angle = drawn_angle(seed);
    const double zoom = augment.zoom > 0 ? std::exp(up_to(augment.zoom)) : 1 + up_to(kMostZoom);
    place.edge = std::llround(static_cast<double>(edge) * zoom);
    place.inset = place.edge * 2 / 5;  // so that the source's corners are seen too
  }
  return {angle, frame_around(tiling.width(), tiling.height(), place, angle)};
}

}  // namespace frag::trainer
