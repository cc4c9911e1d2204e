// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/viewing/overlays.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include "libfrag/export/fragment_table.h"
#include "libfrag/ingest/survey/auto_tile.h"
#include "libfrag/labels/labels.h"
#include "libfrag/labels/masks/mask_file.h"
#include "libfrag/labels/outlines/shown_outlines.h"
#include "libfrag/report/html.h"

namespace frag::workbench {
namespace {

constexpr std::size_t kMostDrawnTiles = 3000;

// As `fragtrain auto` would cut, if all images had this size.
Recipe with_auto_choices(const Settings& settings, const Source& row) {
  Recipe recipe = settings.recipe();
  if (!settings.keys.contains("angles") && recipe.fit != Fit::whole) recipe.angles = "0:330:30";
  if (settings.keys.contains("tile")) return recipe;
  const AskedRecipe asked({}, {{"tile", kAutoTile}, {"angles", recipe.angles}});
  recipe.tile = settle_recipe(asked, row.width, row.height).recipe.tile;
  return recipe;
}

struct PagePoint {
  double x, y;
};

PagePoint on_page(const SourcePoint& point, const Footprint& footprint) {
  return {
      footprint.x + static_cast<double>(point.x) / double{kPositionUnit} * footprint.pixel_width,
      footprint.y + static_cast<double>(point.y) / double{kPositionUnit} * footprint.pixel_height};
}

bool is_near(const PagePoint& point, const Box& view, double margin) {
  return point.x + margin >= static_cast<double>(view.x) &&
         point.x - margin <= static_cast<double>(view.x + view.width) &&
         point.y + margin >= static_cast<double>(view.y) &&
         point.y - margin <= static_cast<double>(view.y + view.height);
}

Json tiles_near(const Tiling& tiling, const Angle& angle, const Footprint& footprint,
                const Box& view) {
  Json tiles = Json::array();
  for (std::uint64_t number = 0; number < tiling.tiles(); ++number) {
    const TileFrame frame = tiling.frame(tiling.locate(number));
    const TilePlace place = place_of(tiling.width(), tiling.height(), angle, frame);
    if (!is_near(on_page(place.centre, footprint), view,
                 static_cast<double>(frame.width) * footprint.pixel_width))
      continue;
    if (tiles.size() == kMostDrawnTiles) return nullptr;
    Json& corners = tiles.emplace_back();
    for (const SourcePoint& corner : place.corners) {
      const PagePoint point = on_page(corner, footprint);
      corners.push_back({point.x, point.y});
    }
  }
  return tiles;
}

Json rings_json(const std::vector<AnnotationRing>& rings) {
  Json all = Json::array();
  for (const AnnotationRing& ring : rings) {
    Json& points = all.emplace_back();
    for (const AnnotationPoint& point : ring)
      points.push_back({static_cast<double>(point.x) / kAnnotationUnit,
                        static_cast<double>(point.y) / kAnnotationUnit});
  }
  return all;
}

}  // namespace

Json fragments_in(const ShownImage& image, const std::optional<Box>& box, const Settings& settings,
                  std::size_t angle, const Box& view) {
  Recipe recipe = settings.recipe();
  recipe.contrast = Contrast::stretch;  // which every image allows; no pixel is read
  if (image.has_dyes()) recipe.picked = {0};
  recipe.range.clear();
  Source row;
  row.page = image.page();
  row.level = static_cast<std::uint32_t>(recipe.level);
  row.box = box;
  lay_out_source(image.file(), recipe, row, {recipe.pixel_size, true});
  const Footprint footprint = SourcePixels(image.file(), row, recipe).footprint();
  recipe = with_auto_choices(settings, row);
  const std::vector<Angle> angles = recipe.make_angles();
  const Angle& shown = angles[std::min(angle, angles.size() - 1)];
  const Tiling tiling(row.width, row.height, {&shown, 1}, recipe.tiling());
  Json degrees = Json::array();
  for (const Angle& one : angles) degrees.push_back(one.degrees());
  const Json used = {footprint.x, footprint.y,
                     static_cast<double>(row.width) * footprint.pixel_width,
                     static_cast<double>(row.height) * footprint.pixel_height};
  return {{"tile", recipe.tile},
          {"angles", degrees},
          {"all", tiling.tiles()},
          {"used", used},
          {"tiles", tiles_near(tiling, shown, footprint, view)}};
}

Json outlines_on(const ShownImage& image, const std::filesystem::path& file, const Recipe& recipe) {
  OutlinedPage page{
      .info = image.info(), .page = image.page(), .is_chosen = recipe.page.has_value()};
  if (image.file().pages() > 1) page.slices = slices_of_stack(image.path(), image.file().pages());
  const ShownOutlines shown = show_outlines(read_annotations(file), page, recipe.labels.classes);
  Json regions = Json::array();
  for (const Region& region : shown.annotations.regions) {
    std::vector<AnnotationRing> rings = region.rings;
    rings.insert(rings.end(), region.cut_outs.begin(), region.cut_outs.end());
    regions.push_back({{"class", region.class_name}, {"rings", rings_json(rings)}});
  }
  return {{"regions", std::move(regions)}, {"notes", shown.notes}};
}

Json mask_on(const ShownImage& image, const LabelledFile& row, const Recipe& recipe) {
  constexpr std::int64_t kMostCellsPerEdge = 1024;
  const PageInfo& page = image.info();
  MaskFile mask(row.labels,
                {image.page(), image.file().pages(), recipe.page.has_value(), kNewestDecoder,
                 row.class_masks},
                recipe.labels);
  const std::int64_t tile = kLattice * (std::max(page.width, page.height) / kMostCellsPerEdge + 1);
  const LabelMap map = mask.read(
      mask_grid(Placement::whole(page.width, page.height), mask.width(), mask.height(), tile));
  const CellGrid& grid = map.grid();
  return {{"classes", mask.classes()},
          {"columns", grid.columns()},
          {"rows", grid.rows()},
          {"width", grid.columns() * grid.cell() * page.width / mask.width()},
          {"height", grid.rows() * grid.cell() * page.height / mask.height()},
          {"cells", base64(std::string(map.cells().begin(), map.cells().end()))},
          {"notes", mask.notes()}};
}

}  // namespace frag::workbench
