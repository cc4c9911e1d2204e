// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/output/geojson.h"

#include <cmath>
#include <optional>

#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/json.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"
#include "libfrag/export/fragment_table.h"
#include "libfrag/image/draw.h"
#include "trainer/evaluation/metrics/probabilities.h"
#include "trainer/prediction/output/class_outlines.h"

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
Json feature_json(const Picture& picture, const char* kind, Json geometry,
                  const std::string& class_name, Colour colour, Json measurements) {
  if (const StackSlice slice = picture.slice.value_or(StackSlice()); slice.z > 0 || slice.t > 0)
    geometry["plane"] = {{"c", -1}, {"z", slice.z}, {"t", slice.t}};
  return {{"type", "Feature"},
          {"geometry", std::move(geometry)},
          {"properties",
           {{"objectType", kind},
            {"classification",
             {{"name", class_name}, {"color", {colour.red, colour.green, colour.blue}}}},
            {"measurements", std::move(measurements)}}}};
}

std::string feature_of(const Picture& picture, const char* kind, Json polygon,
                       const std::string& class_name, Colour colour, Json measurements) {
  return feature_json(picture, kind, {{"type", "Polygon"}, {"coordinates", std::move(polygon)}},
                      class_name, colour, std::move(measurements))
      .dump();
}

// Each tile of the first angle.
std::vector<std::string> tile_features(const Picture& picture, const PicturePrediction& prediction,
                                       const ModelCard& card) {
  const Probabilities rows(prediction.probabilities, card.classes.size());
  const std::uint32_t angle = picture.tiling.locate(picture.tiles.front()).angle;
  const std::vector<Colour> palette = class_colours(card);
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
                                  card.classes[called], palette[called], std::move(measurements)));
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

template <class PointAt>
Json polygon_of(const ClassRegion& region, const PointAt& point_at) {
  Json polygon = Json::array();
  for (const std::vector<GridCorner>& ring : region.rings) {
    polygon.push_back(Json::array());
    for (const GridCorner& corner : ring) polygon.back().push_back(point_at(corner));
    polygon.back().push_back(point_at(ring.front()));
  }
  return polygon;
}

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
  const std::vector<Colour> palette = class_colours(card);
  std::vector<std::string> features;
  for (const ClassRegion& region : join_cells(classes, grid.columns(0))) {
    Json polygon = polygon_of(region, [&](const GridCorner& corner) { return corners.at(corner); });
    double sum = 0;
    for (const std::size_t cell : region.cells) sum += sure[cell];
    const Json measurements{{"probability", sum / static_cast<double>(region.cells.size())},
                            {"fragments", region.cells.size()}};
    features.push_back(feature_of(picture, "annotation", std::move(polygon),
                                  card.classes[region.class_number], palette[region.class_number],
                                  measurements));
  }
  return features;
}

const Footprint& footprint_for_outlines(const Picture& picture) {
  if (picture.footprint) return *picture.footprint;
  throw Error(Errc::usage, "a stripped dataset does not record where its pixels were in " +
                               picture.name + "; for <geojson>, give the image files"_spelled);
}

constexpr const char *kStartOfCollection = "{\"type\": \"FeatureCollection\", \"features\": [\n",
                     *kEndOfCollection = "\n]}\n";

std::string feature_collection(const std::vector<std::string>& features) {
  return kStartOfCollection + join(features, ",\n") + kEndOfCollection;
}

Json geometry_of(const ObjectMap& objects, const MapObject& one, const Footprint& footprint) {
  std::vector<std::optional<std::uint32_t>> cells;
  for (const std::uint32_t number : objects.numbers_in(one.box))
    cells.push_back(number == one.number ? std::optional(0U) : std::nullopt);
  Json polygons = Json::array();
  for (const ClassRegion& piece : join_cells(cells, static_cast<std::size_t>(one.box.width))) {
    polygons.push_back(polygon_of(piece, [&](const GridCorner& corner) {
      return point_of(footprint, static_cast<double>(one.box.x + corner.column),
                      static_cast<double>(one.box.y + corner.row));
    }));
  }
  if (polygons.size() == 1) return {{"type", "Polygon"}, {"coordinates", std::move(polygons[0])}};
  return {{"type", "MultiPolygon"}, {"coordinates", std::move(polygons)}};
}

}  // namespace

void write_geojson(const std::filesystem::path& file, const Picture& picture,
                   const ObjectMap& objects, const ObjectTable& table, const ModelCard& card) {
  const Footprint& footprint = footprint_for_outlines(picture);
  ObjectColumns columns(footprint.micrometres_per_pixel > 0);
  columns.add(table);
  const std::vector<Colour> palette = class_colours(card);
  AtomicFile out(file);
  out.write(kStartOfCollection);
  for (std::size_t i = 0; i < objects.objects().size(); ++i) {
    const MapObject& one = objects.objects()[i];
    const std::vector<double> row = columns.row_of(table, i, footprint);
    Json measurements = Json::object();
    for (std::size_t c = 0; c < row.size(); ++c) {
      if (std::isfinite(row[c])) measurements[columns.titles()[c]] = row[c];
    }
    Json feature = feature_json(picture, "detection", geometry_of(objects, one, footprint),
                                card.classes[one.class_number], palette[one.class_number],
                                std::move(measurements));
    feature["properties"]["name"] = std::to_string(one.number);
    out.write((i > 0 ? ",\n" : "") + json_text(feature));
  }
  out.write(kEndOfCollection);
  out.commit();
}

std::string geojson_of(const Picture& picture, const LabelImage& labels, const ModelCard& card) {
  const Footprint& footprint = footprint_for_outlines(picture);
  std::int64_t columns = labels.width(), rows = labels.height();
  for (std::int64_t step = 2; columns * rows > kMostOutlinedPixels; ++step) {
    columns = (labels.width() + step - 1) / step;
    rows = (labels.height() + step - 1) / step;
  }
  const std::string numbers = labels.resized(columns, rows).packed();
  std::vector<std::optional<std::uint32_t>> cells;
  cells.reserve(numbers.size());
  for (const char byte : numbers) {
    const auto number = static_cast<std::uint8_t>(byte);
    cells.push_back(number == kUnlabelled ? std::nullopt : std::optional<std::uint32_t>(number));
  }
  const double width = static_cast<double>(labels.width()) / static_cast<double>(columns);
  const double height = static_cast<double>(labels.height()) / static_cast<double>(rows);
  const auto point_at = [&](const GridCorner& corner) {
    return point_of(footprint, static_cast<double>(corner.column) * width,
                    static_cast<double>(corner.row) * height);
  };
  const std::vector<Colour> palette = class_colours(card);
  std::vector<std::string> features;
  for (const ClassRegion& region : join_cells(cells, static_cast<std::size_t>(columns))) {
    features.push_back(feature_of(picture, "annotation", polygon_of(region, point_at),
                                  card.classes[region.class_number], palette[region.class_number],
                                  Json::object()));
  }
  return feature_collection(features);
}

std::string geojson_of(const Picture& picture, const PicturePrediction& prediction,
                       const ModelCard& card, OutlineForm form) {
  footprint_for_outlines(picture);
  const std::uint32_t angle = picture.tiling.locate(picture.tiles.front()).angle;
  if (form == OutlineForm::regions && picture.angles[angle].millidegrees != 0)
    throw Error(Errc::usage, "regions need upright fragments; leave out <angles>"_spelled);
  return feature_collection(form == OutlineForm::tiles
                                ? tile_features(picture, prediction, card)
                                : region_features(picture, prediction, card));
}

}  // namespace frag::trainer
