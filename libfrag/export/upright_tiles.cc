// SPDX-License-Identifier: Apache-2.0
#include "libfrag/export/upright_tiles.h"

#include <algorithm>
#include <cmath>

#include "libfrag/base/error.h"
#include "libfrag/export/fragment_table.h"

namespace frag {

UprightTiles upright_tiles(const SourceStore& store, std::uint32_t source) {
  const Catalog& catalog = store.catalog();
  if (catalog.stripped() || catalog.packing() != nullptr) {
    throw Error(Errc::usage,
                "tars and stripped datasets do not record where their pixels were; "
                "use the dataset that was cut from the images");
  }
  if (catalog.recipe().fit == Fit::whole)
    throw Error(
        Errc::usage,
        "these fragments are whole images, which have no grid; take their features as arrays");
  const auto angle = std::ranges::find(catalog.angles(), 0, &Angle::millidegrees);
  if (angle == catalog.angles().end())
    throw Error(Errc::usage, "the dataset has no fragments at 0 degrees; cut it with --angles 0");
  const auto upright = static_cast<std::uint32_t>(angle - catalog.angles().begin());
  const Footprint footprint = store.open_source(source).footprint();
  const Tiling& tiling = catalog.tiling(source);
  UprightTiles tiles{
      .ids = {},
      .corners = {},
      .downsample = footprint.pixel_width,
      .micrometres_per_pixel = footprint.micrometres_per_pixel / footprint.pixel_width};
  const auto in_file = [](double origin, std::int64_t position, double scale) {
    return static_cast<std::uint64_t>(
        std::llround(origin + static_cast<double>(position) / kPositionUnit * scale));
  };
  const std::uint64_t first = tiling.number_of({.angle = upright});
  for (std::uint64_t number = first; number < first + tiling.grids()[upright].tiles(); ++number) {
    const FragmentId id = catalog.sources().first_fragment(source) + number;
    if (!catalog.class_of(id)) continue;
    const TileFrame frame = tiling.frame(tiling.locate(number));
    const SourcePoint corner = place_of(tiling.width(), tiling.height(), *angle, frame).corners[0];
    tiles.ids.push_back(id);
    tiles.corners.push_back(in_file(footprint.x, corner.x, footprint.pixel_width));
    tiles.corners.push_back(in_file(footprint.y, corner.y, footprint.pixel_height));
    tiles.edge = frame.width;
  }
  return tiles;
}

}  // namespace frag
