// SPDX-License-Identifier: Apache-2.0
#include "trainer/predicting/geojson.h"

#include <optional>

#include "libfrag/base/error.h"
#include "libfrag/base/json.h"
#include "libfrag/base/text.h"
#include "libfrag/exporting/fragment_table.h"
#include "libfrag/image/draw.h"
#include "trainer/evaluation/measures/probabilities.h"
#include "trainer/predicting/class_outlines.h"

namespace frag::trainer {
namespace {

// A point of the image in the pixels of its file, from the corner at which QuPath shows it.
Json point_of(const Footprint& footprint, double x, double y) {
  return {footprint.x - footprint.origin_x + x * footprint.pixel_width,
          footprint.y - footprint.origin_y + y * footprint.pixel_height};
}

Json ring_of(const Picture& picture, const TileAddress& tile) {
  const Tiling& tiling = picture.tiling;
  const TilePlace place = place_of(tiling.width(), tiling.height(), picture.angles[tile.angle],
                                   own_part(picture, tile));
  Json ring = Json::array();
  for (std::size_t i = 0; i <= place.corners.size(); ++i) {  // a ring ends where it begins
    const SourcePoint& corner = place.corners[i % place.corners.size()];
    ring.push_back(point_of(*picture.footprint,
                            static_cast<double>(corner.x) / double{kPositionUnit},
                            static_cast<double>(corner.y) / double{kPositionUnit}));
  }
  return ring;
}

// For QuPath (https://qupath.readthedocs.io/en/stable/docs/advanced/exporting_annotations.html).
std::string feature_of(const Picture& picture, const char* kind, Json polygon,
                       const std::string& class_name, std::uint32_t class_number,
                       Json measurements) {
  const Colour colour = class_colour(class_number);
  Json geometry{{"type", "Polygon"}, {"coordinates", std::move(polygon)}};
  if (const StackSlice slice = picture.slice.value_or(StackSlice()); slice.z > 0 || slice.t > 0)
    geometry["plane"] = {{"c", -1}, {"z", slice.z}, {"t", slice.t}};
  const Json feature{{"type", "Feature"},
                     {"geometry", std::move(geometry)},
                     {"properties",
                      {{"objectType", kind},
                       {"classification",
                        {{"name", class_name}, {"color", {colour.red, colour.green, colour.blue}}}},
                       {"measurements", std::move(measurements)}}}};
  return feature.dump();
}

// Each tile of the first angle.
std::vector<std::string> tile_features(const Picture& picture, const PicturePrediction& prediction,
                                       const ModelCard& card) {
  const Probabilities rows(prediction.probabilities, card.classes.size());
  const std::uint32_t angle = picture.tiling.locate(picture.tiles.front()).angle;
  std::vector<std::string> features;
  for (std::size_t i = 0; i < picture.tiles.size(); ++i) {
    const TileAddress tile = picture.tiling.locate(picture.tiles[i]);
    if (tile.angle != angle) break;
    const std::uint32_t called = prediction.called[i];
    Json measurements = Json::object();
    for (std::size_t c = 0; c < card.classes.size(); ++c)
      measurements["p_" + card.classes[c]] = rows.row(i)[c];
    if (!prediction.unfamiliar.empty()) measurements["unfamiliar"] = prediction.unfamiliar[i];
    features.push_back(feature_of(picture, "tile", Json::array({ring_of(picture, tile)}),
                                  card.classes[called], called, std::move(measurements)));
  }
  return features;
}

// The corners of cells are those of the tiles' own parts, which meet without gaps.
class Corners {
 public:
  Corners(const Picture& picture, const AngleGrid& grid) : footprint_(*picture.footprint) {
    const auto edge = [](std::int64_t at, std::int64_t size) {
      return static_cast<double>(at) / double{kSubpixel} + static_cast<double>(size) / 2;
    };
    const std::int64_t width = picture.tiling.width(), height = picture.tiling.height();
    for (std::uint32_t column = 0; column < grid.columns(0); ++column)
      x_.push_back(edge(own_part(picture, {0, 0, column}).x, width));
    for (std::uint32_t row = 0; row < grid.rows(); ++row)
      y_.push_back(edge(own_part(picture, {0, row, 0}).y, height));
    x_.push_back(static_cast<double>(width));
    y_.push_back(static_cast<double>(height));
  }

  Json at(const GridCorner& corner) const {
    return point_of(footprint_, x_[corner.column], y_[corner.row]);
  }

 private:
  Footprint footprint_;
  std::vector<double> x_, y_;
};

std::vector<std::string> region_features(const Picture& picture,
                                         const PicturePrediction& prediction,
                                         const ModelCard& card) {
  const AngleGrid& grid = picture.tiling.grids().front();
  std::vector<std::optional<std::uint32_t>> classes(grid.tiles());
  std::vector<double> sure(grid.tiles());  // the probability of each tile's class
  const Probabilities rows(prediction.probabilities, card.classes.size());
  for (std::size_t i = 0; i < picture.tiles.size() && picture.tiles[i] < grid.tiles(); ++i) {
    classes[picture.tiles[i]] = prediction.called[i];
    sure[picture.tiles[i]] = rows.row(i)[prediction.called[i]];
  }
  const Corners corners(picture, grid);
  std::vector<std::string> features;
  for (const ClassRegion& region : join_cells(classes, grid.columns(0))) {
    Json polygon = Json::array();
    for (const std::vector<GridCorner>& ring : region.rings) {
      polygon.push_back(Json::array());
      for (const GridCorner& corner : ring) polygon.back().push_back(corners.at(corner));
      polygon.back().push_back(corners.at(ring.front()));
    }
    double sum = 0;
    for (const std::size_t cell : region.cells) sum += sure[cell];
    const Json measurements{{"probability", sum / static_cast<double>(region.cells.size())},
                            {"fragments", region.cells.size()}};
    features.push_back(feature_of(picture, "annotation", std::move(polygon),
                                  card.classes[region.class_number], region.class_number,
                                  measurements));
  }
  return features;
}

}  // namespace

std::string geojson_of(const Picture& picture, const PicturePrediction& prediction,
                       const ModelCard& card, OutlineForm form) {
  if (!picture.footprint) {
    throw Error(Errc::usage, "a stripped dataset does not record where its pixels were in " +
                                 picture.name + "; for --geojson, give the image files");
  }
  const std::uint32_t angle = picture.tiling.locate(picture.tiles.front()).angle;
  if (form == OutlineForm::regions && picture.angles[angle].millidegrees != 0)
    throw Error(Errc::usage, "regions need upright fragments; leave out --angles");
  return "{\"type\": \"FeatureCollection\", \"features\": [\n" +
         join(form == OutlineForm::tiles ? tile_features(picture, prediction, card)
                                         : region_features(picture, prediction, card),
              ",\n") +
         "\n]}\n";
}

}  // namespace frag::trainer
