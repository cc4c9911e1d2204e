// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/viewing/tile_view.h"

#include <algorithm>

#include "libfrag/dataset/source_pixels.h"
#include "libfrag/export/fragment_table.h"
#include "libfrag/image/encode.h"
#include "libfrag/ingest/read/examine.h"
#include "libfrag/report/on_screen.h"

namespace frag::workbench {
namespace {

// The recipe for the whole image, which may be smaller than a fragment.
Recipe whole_of(Recipe recipe) {
  recipe.labels = {};
  recipe.group.clear();
  recipe.fit = Fit::whole;
  recipe.angles = "0";
  recipe.min_detail = recipe.min_foreground = 0;
  return recipe;
}

Source examined(const std::filesystem::path& image, const Recipe& recipe) {
  const LabelledFile file{image, image.filename().string(), "image", {}, {}, {}, {}, {}, 0};
  const std::vector<Angle> angles = recipe.make_angles();
  const Examination found = examine({&file, 1}, {.recipe = recipe,
                                                 .angles = angles,
                                                 .storage = Storage::in_place,
                                                 .decoder = kNewestDecoder});
  if (!found.sources.empty()) return found.sources.front().row;
  throw Error(Errc::bad_input,
              found.problems.empty() ? "this file has no image" : found.problems.front());
}

Json corners_of(const TilePlace& place) {
  Json corners = Json::array();
  for (const SourcePoint& corner : place.corners) {
    corners.push_back({static_cast<double>(corner.x) / double{kPositionUnit},
                       static_cast<double>(corner.y) / double{kPositionUnit}});
  }
  return corners;
}

}  // namespace

Json tiles_of(const std::filesystem::path& image, const std::string& toml, std::size_t angle) {
  const Recipe recipe = parse_recipe(toml, "recipe");
  const std::vector<Angle> angles = recipe.make_angles();
  const Source source = examined(image, whole_of(recipe));
  const Tiling tiling(source.width, source.height, angles, recipe.tiling());
  angle = std::min(angle, angles.size() - 1);
  Json tiles = Json::array(), degrees = Json::array();
  for (std::uint64_t i = 0; i < tiling.tiles(); ++i) {
    const TileAddress tile = tiling.locate(i);
    if (tile.angle == angle)
      tiles.push_back(
          corners_of(place_of(tiling.width(), tiling.height(), angles[angle], tiling.frame(tile))));
  }
  for (const Angle& one : angles) degrees.push_back(one.degrees());
  return {{"width", tiling.width()}, {"height", tiling.height()},   {"angles", degrees},
          {"angle", angle},          {"fragments", tiling.tiles()}, {"tiles", tiles}};
}

std::string picture_of(const std::filesystem::path& image, const std::string& toml,
                       std::int64_t edge) {
  const Recipe recipe = whole_of(parse_recipe(toml, "recipe"));
  const SourcePixels pixels(ImageFile::from_path(image), examined(image, recipe), recipe);
  return encode_jpeg(on_screen(pixels.overview(edge)));
}

}  // namespace frag::workbench
