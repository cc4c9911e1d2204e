// SPDX-License-Identifier: Apache-2.0
//
// Outlines in JSON: GeoJSON (RFC 7946) as QuPath exports it, and the files of LabelMe.
#include <glib.h>
#include <simdjson.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <optional>

#include "libfrag/base/error.h"
#include "libfrag/base/json.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/image/convert.h"
#include "libfrag/image/formats/read.h"
#include "libfrag/image/geometry/tiling.h"
#include "libfrag/labels/outlines/json_parts.h"
#include "libfrag/labels/outlines/outline_readers.h"
#include "libfrag/labels/outlines/saved_outlines.h"

namespace frag {
namespace {

using namespace json_parts;

// Numbers after the second are heights and are ignored.
OutlineCorners json_corners(const array& points) {
  OutlineCorners corners;
  for (const element point : points) {
    const array numbers = json_list(element(point), "a point");
    if (numbers.size() < 2) throw InvalidOutline("a point has fewer than two coordinates");
    corners.push_back({json_number(numbers.at(0), "a coordinate is not a number"),
                       json_number(numbers.at(1), "a coordinate is not a number")});
  }
  return corners;
}

class GeoJsonReader {
 public:
  explicit GeoJsonReader(OutlineList& list) : list_(list) {}

  void take_features(const array& features) {
    for (const element item : features) take(item);
  }

  void take(const element& item) {
    list_.attempt(place(++feature_), [&] {
      object feature;
      if (item.get(feature) != simdjson::SUCCESS ||
          (text_at(feature, "type") != "Feature" && !feature["geometry"].is_object()))
        throw InvalidOutline("it is not an object of the type \"Feature\"");
      take_feature(feature);
    });
  }

 private:
  enum class Collections { allowed, refused };

  static std::string place(std::uint64_t feature) { return "feature " + std::to_string(feature); }

  void take_feature(const object& feature) {
    object properties, geometry;
    const bool has_properties = feature["properties"].get(properties) == simdjson::SUCCESS;
    if ((has_properties ? kind_of(feature, properties) : QuPathObjects::annotations) !=
        list_.wanted) {
      ++list_.found.objects;
    } else if (feature["geometry"].get(geometry) != simdjson::SUCCESS) {
      ++list_.found.shapes;
    } else {
      class_name_ = class_of(feature["properties"]["classification"]);
      plane_ = {index_of(geometry["plane"]["z"]), index_of(geometry["plane"]["t"])};
      take_geometry(geometry, Collections::allowed);
    }
  }

  // The key was renamed twice; files from other programs have none of the three. Absent for tiles
  // and the like.
  std::optional<QuPathObjects> kind_of(const object& feature, const object& properties) const {
    std::string_view stated = text_at(properties, "objectType");
    if (stated.empty()) stated = text_at(properties, "object_type");
    const std::string_view id = text_at(feature, "id");
    if (stated.empty() && !(id.starts_with("Path") && id.ends_with("Object")))
      return QuPathObjects::annotations;
    const std::string type =
        stated.empty() ? without_case(id.substr(4, id.size() - 10)) : without_case(trimmed(stated));
    if (type == "annotation") return QuPathObjects::annotations;
    if (type == "detection" || type == "cell") return QuPathObjects::detections;
    return std::nullopt;
  }

  // Its name, its names joined as QuPath shows them, or, in older files, the string itself.
  std::string class_of(const JsonPart& classification) const {
    const JsonPart name = classification.is_object() ? classification["name"] : classification;
    array names;
    if (name.is_string() || name.is_number()) return json_name(name);
    if (classification["names"].get(names) != simdjson::SUCCESS) return {};
    std::vector<std::string> parts;
    for (const element part : names) {
      if (!part.is_string()) throw InvalidOutline("a name in its classification is not a string");
      parts.push_back(json_name(element(part)));
    }
    return join(parts, ": ");
  }

  std::int64_t index_of(const JsonPart& axis) const {
    if (axis.error() != simdjson::SUCCESS || axis.is_null()) return 0;
    const char* problem = "its plane is not a whole number from 0";
    const double index = json_number(axis, problem);
    if (!(index >= 0 && index < 1e9) || index != std::floor(index)) throw InvalidOutline(problem);
    return static_cast<std::int64_t>(index);
  }

  void take_geometry(const object& geometry, Collections collections) {
    const std::string_view type = text_at(geometry, "type");
    if (type == "Point" || type == "MultiPoint" || type == "LineString" ||
        type == "MultiLineString") {
      ++list_.found.shapes;
    } else if (type == "GeometryCollection" && collections == Collections::allowed) {
      for (const element item : json_list(geometry["geometries"], "\"geometries\""))
        list_.attempt(place(feature_), [&] { take_part(item); });
    } else if (type == "Polygon") {
      take_polygon(json_list(geometry["coordinates"], "\"coordinates\""));
    } else if (type == "MultiPolygon") {
      for (const element item : json_list(geometry["coordinates"], "\"coordinates\"")) {
        list_.attempt(place(feature_),
                      [&] { take_polygon(json_list(element(item), "a polygon")); });
      }
    } else {
      throw InvalidOutline("its geometry is of the type " + in_quotes(one_line(type, 40)) +
                           "; areas must be a Polygon or a MultiPolygon");
    }
  }

  void take_part(const element& item) {
    object part;
    if (item.get(part) != simdjson::SUCCESS)
      throw InvalidOutline("a geometry in its collection is not an object");
    take_geometry(part, Collections::refused);
  }

  void take_polygon(const array& rings) {
    Region region{.class_name = class_name_, .rings = {}, .plane = plane_};
    for (const element ring : rings)
      region.rings.push_back(ring_of_corners(json_corners(json_list(element(ring), "a ring"))));
    // An empty polygon is a valid GeoJSON way to have no area.
    if (region.rings.empty()) {
      ++list_.found.shapes;
    } else {
      list_.add(std::move(region));
    }
  }

  OutlineList& list_;
  std::uint64_t feature_ = 0;  // number of the feature being read, from 1
  std::string class_name_;     // of that feature
  AnnotationPlane plane_;
};

// LabelMe's "AI mask" is a PNG in base 64, whose top left pixel lies at `corner`. Each run of a row
// becomes a box.
std::vector<AnnotationRing> rings_of_bitmap(std::string_view text, OutlineCorner corner,
                                            OutlineList& list) {
  constexpr std::int64_t kMostPixels = std::int64_t{1} << 26;
  std::string file(text.size() / 4 * 3 + 3, '\0');
  gint state = 0;
  guint saved = 0;
  file.resize(g_base64_decode_step(text.data(), text.size(), reinterpret_cast<guchar*>(file.data()),
                                   &state, &saved));
  Image bitmap;
  try {
    if (!file.starts_with("\x89PNG")) throw InvalidOutline("its bitmap is missing or no PNG");
    if (const ImageHeader header = read_header(file); header.width * header.height > kMostPixels)
      throw InvalidOutline("its bitmap has more than 2^26 pixels");
    bitmap = to_gray(decode_image(file));
  } catch (const Error& error) {
    if (error.code() != Errc::bad_input) throw;
    throw InvalidOutline(std::string("its bitmap cannot be read: ") + error.what());
  }
  const auto place = [&](std::int64_t x, std::int64_t y) {
    return OutlineCorner{std::floor(corner.x) + static_cast<double>(x),
                         std::floor(corner.y) + static_cast<double>(y)};
  };
  std::vector<AnnotationRing> rings;
  for (std::int64_t y = 0; y < bitmap.height(); ++y) {
    for (std::int64_t x = 0; x < bitmap.width(); ++x) {
      const std::int64_t first = x;
      while (x < bitmap.width() && bitmap.row(y)[x] != 0) ++x;
      if (x == first) continue;
      if (4 * rings.size() > OutlineList::kMostCorners) list.count_corners(4 * rings.size());
      rings.push_back(ring_of_corners(rectangle_corners(place(first, y), place(x, y + 1))));
    }
  }
  return rings;
}

void take_labelme_shape(const element& item, OutlineList& list) {
  object shape;
  if (item.get(shape) != simdjson::SUCCESS) throw InvalidOutline("it is not an object");
  const std::string_view type = text_at(shape, "shape_type");
  if (type == "point" || type == "points" || type == "line" || type == "linestrip") {
    ++list.found.shapes;
    return;
  }
  OutlineCorners corners = json_corners(json_list(shape["points"], "\"points\""));
  std::string label = json_name(shape["label"]);
  if (label == "__ignore__") label = "Ignore*";
  if (type == "mask" && corners.size() == 2) {
    const OutlineCorner corner{std::min(corners[0].x, corners[1].x),
                               std::min(corners[0].y, corners[1].y)};
    return list.add({label, rings_of_bitmap(text_at(shape, "mask"), corner, list)});
  }
  if (type == "circle" && corners.size() == 2) {
    const OutlineCorner centre = corners[0];
    const double radius = std::hypot(corners[1].x - centre.x, corners[1].y - centre.y);
    corners = ellipse_corners({centre.x - radius, centre.y - radius},
                              {centre.x + radius, centre.y + radius});
  } else if (type == "rectangle" && corners.size() == 2) {
    corners = rectangle_corners(corners[0], corners[1]);
  } else if (!type.empty() && type != "polygon" && !type.ends_with("rectangle")) {
    throw InvalidOutline("it is of the type " + in_quotes(one_line(type, 40)) +
                         "; draw polygons, rectangles or circles");
  }
  list.add(label, corners);
}

void read_labelme(const object& top, const array& shapes, OutlineList& list) {
  list.found.format = OutlineFormat::labelme;
  double width = 0, height = 0;
  const auto is_edge = [](double edge) { return edge >= 1 && edge <= double{kMaxEdge}; };
  if (top["imageWidth"].get(width) == simdjson::SUCCESS &&
      top["imageHeight"].get(height) == simdjson::SUCCESS && is_edge(width) && is_edge(height)) {
    list.found.width = std::llround(width);
    list.found.height = std::llround(height);
  }
  std::uint64_t number = 0;
  std::vector<Region>& regions = list.found.regions;
  std::map<std::pair<std::string, std::string>, std::uint64_t> groups;  // by class and group_id
  for (const element item : shapes) {
    const std::size_t before = regions.size();
    list.attempt("shape " + std::to_string(++number), [&] { take_labelme_shape(item, list); });
    const std::string group = regions.size() > before ? json_name(item["group_id"]) : "";
    if (group.empty()) continue;
    Region& own = regions.back();
    own.annotation = groups.try_emplace({own.class_name, group}, own.annotation).first->second;
  }
}

void read_json_root(const element& root, OutlineList& list) {
  GeoJsonReader reader(list);
  array items;
  object top;
  if (root.get(items) == simdjson::SUCCESS) return reader.take_features(items);
  if (root.get(top) != simdjson::SUCCESS)
    list.refuse("the file is neither an object nor a list of features");
  const std::string_view type = text_at(top, "type");
  if (type == "Feature") return reader.take(root);
  if (top["features"].get(items) == simdjson::SUCCESS) return reader.take_features(items);
  if (top["shapes"].get(items) == simdjson::SUCCESS) return read_labelme(top, items, list);
  if (top["images"].is_array() && top["annotations"].is_array()) return read_coco(top, list);
  if (read_via(top, list)) return;
  if (type == "FeatureCollection") list.refuse("\"features\" is missing or not a list");
  list.refuse((type.empty() ? "it has neither \"features\" nor \"shapes\""
                            : "its \"type\" is " + in_quotes(one_line(type, 40))) +
              "; annotations must be a FeatureCollection, a Feature, a list of features or a file "
              "of LabelMe, COCO or VIA: convert them to GeoJSON");
}

// simdjson does not say where an error is.
std::string json_syntax_error(const std::string& text, simdjson::error_code error) {
  try {
    const Json nothing = Json::parse(text, [](int, Json::parse_event_t, Json&) { return false; });
  } catch (const Json::exception& found) {
    const std::string_view message = found.what();
    return one_line(message.substr(message.find("] ") + 2), 240);
  }
  return simdjson::error_message(error);
}

}  // namespace

void read_json_outlines(std::string_view text, OutlineList& list) {
  simdjson::dom::parser parser;
  element root;
  const std::string json = with_null_for_nan(text);
  auto error = parser.allocate(json.size(), kMostJsonDepth);
  if (error == simdjson::SUCCESS) error = parser.parse(json).get(root);
  if (error == simdjson::DEPTH_ERROR)
    list.refuse("more than " + std::to_string(kMostJsonDepth) + " levels of nesting");
  if (error != simdjson::SUCCESS) {
    list.refuse("not JSON: " + json_syntax_error(json, error) +
                "; correct it, or export the outlines as GeoJSON");
  }
  read_json_root(root, list);
}

}  // namespace frag
