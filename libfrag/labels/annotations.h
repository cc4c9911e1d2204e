// SPDX-License-Identifier: Apache-2.0
//
// Regions drawn by people on a source: GeoJSON (RFC 7946) as exported by QuPath.
//
// Accepts a FeatureCollection, a bare array of features or a single feature, with geometries of
// type Polygon, MultiPolygon and collections of them (QuPath writes rectangles and ellipses as
// polygons). The class is properties.classification: its name, its names joined with ": " as QuPath
// shows them, or, in older files, the string itself. Pure functions; thread-safe.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace frag {

// Units of an annotation per pixel.
inline constexpr std::int64_t kAnnotationUnit = 256;

// A corner, in 1/256 pixel of the source at full resolution: llround(256 v) for the number v in the
// file.
struct AnnotationPoint {
  std::int64_t x = 0;
  std::int64_t y = 0;

  bool operator==(const AnnotationPoint&) const = default;
};

// At least three corners; the last is joined to the first, which is not repeated.
using AnnotationRing = std::vector<AnnotationPoint>;

// One polygon. A point is inside if it lies within an odd number of its rings, so that inner rings
// are holes.
struct Region {
  std::string class_name;
  std::vector<AnnotationRing> rings;
};

struct Annotations {
  std::vector<Region> regions;  // in file order; later regions cover earlier ones
  // points and lines, which cover no area, and features without a geometry
  std::uint64_t shapes = 0;
  std::uint64_t unclassified = 0;  // areas without a class
  // QuPath's cells, detections, tiles, ..., which are not annotations
  std::uint64_t objects = 0;
};

// Errc::bad_input names `name` and the feature, counted from 1: text that is not JSON or nests too
// deeply, a geometry type unknown to RFC 7946, a ring that is not closed or has fewer than three
// corners, a coordinate that is not a number or lies more than kMaxEdge pixels outside any source,
// or a class name that class_name_problem() refuses.
Annotations parse_annotations(std::string_view geojson, const std::string& name);

// Same for a file of at most 1 GiB.
Annotations read_annotations(const std::filesystem::path& path);

}  // namespace frag
