// SPDX-License-Identifier: Apache-2.0
#include "libfrag/ingest/read/tile_notes.h"

#include <algorithm>
#include <set>

#include "libfrag/base/text.h"

namespace frag {
namespace {

bool smaller_tile_fits(const Notice& reason) {
  return reason.kind == "too_small" && reason.figures.at("fitting_tile") >= kSmallestTile;
}

}  // namespace

std::size_t empty_angles(std::int64_t width, std::int64_t height, std::span<const Angle> angles,
                         const TilingSpec& spec) {
  return static_cast<std::size_t>(std::ranges::count_if(angles, [&](const Angle& angle) {
    return AngleGrid(width, height, angle, spec).tiles() == 0;
  }));
}

Notice with_tile_auto(Notice reason) {
  if (smaller_tile_fits(reason)) reason.remedy = {"{} chooses one", {{"tile", "auto"}}};
  return reason;
}

Notice note_on_small_images(const std::vector<UnusedImage>& skipped) {
  std::set<std::string> names;
  for (const UnusedImage& image : skipped) {
    if (smaller_tile_fits(image.reason)) names.insert(image.name);
  }
  if (names.empty()) return {};
  return {"small_images",
          count_of(names.size(), "image") + (names.size() == 1 ? " is" : " are") +
              " too small for the tile",
          {"for a new dataset, {} chooses one that fits all", {{"tile", "auto"}}},
          {{"images", names.size()}}};
}

Notice note_on_empty_angles(const SizeCounts& sizes, std::span<const Angle> angles,
                            const TilingSpec& spec) {
  std::uint64_t all = 0, affected = 0, most = 0;
  std::string example;
  for (const auto& [size, count] : sizes) {
    all += count;
    const std::size_t empty = empty_angles(size.first, size.second, angles, spec);
    if (2 * empty <= angles.size()) continue;
    affected += count;
    if (count <= most) continue;
    most = count;
    example = std::to_string(size.first) + "x" + std::to_string(size.second) +
              " pixels hold a tile of " + std::to_string(spec.tile) + " at only " +
              std::to_string(angles.size() - empty) + " of " + count_of(angles.size(), "angle");
  }
  if (affected == 0 || 2 * affected < all) return {};
  return {"empty_angles",
          "most angles yield no fragment in " + format_count(affected) + " of " +
              count_of(all, "source") + ": " + example,
          {"a smaller tile, as from {}, can be turned", {{"tile", "auto"}}}};
}

}  // namespace frag
