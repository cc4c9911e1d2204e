// SPDX-License-Identifier: Apache-2.0
//
// Regions drawn by people on a source, whichever program saved them. Plain data.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libfrag/base/error.h"

namespace frag {

// Thrown for a file that has annotations in an unsupported format.
struct ForeignOutlines : Error {
  explicit ForeignOutlines(const std::string& message) : Error(Errc::bad_input, message) {}
};

// Annotation coordinates count in 1/256 pixel: this many units make one pixel.
inline constexpr std::int64_t kAnnotationUnit = 256;

// A corner, in 1/256 pixel of the source at full resolution, rounded from the number in the file.
struct AnnotationPoint {
  std::int64_t x = 0;
  std::int64_t y = 0;

  bool operator==(const AnnotationPoint&) const = default;
};

// A closed polygon of at least three corners. The first corner is not repeated at the end.
using AnnotationRing = std::vector<AnnotationPoint>;

// The slices of a stack that a region lies on, counted from 0.
struct AnnotationPlane {
  static constexpr std::int64_t kAny = -1;
  std::int64_t z = 0;
  std::int64_t t = 0;
  std::int64_t position = kAny;  // index among all planes of the file, counting channels too

  bool operator==(const AnnotationPlane&) const = default;
};

// One polygon. A point is inside if it lies within an odd number of its rings, so that inner rings
// are holes, and within no cut-out.
struct Region {
  std::string class_name;
  std::vector<AnnotationRing> rings;
  std::vector<AnnotationRing> cut_outs{};  // areas to subtract; may overlap anything
  AnnotationPlane plane{};
  bool is_unread = false;        // it is only the box around an outline that cannot be read
  std::uint64_t annotation = 0;  // equal for the polygons of one annotation; 0: it has no others
  bool is_crowd = false;         // it covers many objects, which are not told apart
};

// Which kind of QuPath's objects to read. The other kind is only counted.
enum class QuPathObjects { annotations, detections };

enum class OutlineFormat { geojson, asap, aperio, labelme, imagej, coco, via, yolo };

// Whether one file has the outlines of several images.
inline bool lists_images(OutlineFormat format) {
  return format == OutlineFormat::coco || format == OutlineFormat::via;
}

struct Annotations {
  std::vector<Region> regions;  // in file order
  // The number of points and lines, which cover no area, and of features without a geometry.
  std::uint64_t shapes = 0;
  std::uint64_t unclassified = 0;  // areas without a class
  // The number of QuPath's cells, detections and tiles, which are not annotations.
  std::uint64_t objects = 0;
  // The areas that are drawn but have no class or cannot be read. `unplaced` counts the unreadable
  // outlines whose position is unknown too.
  std::vector<Region> unknown;
  std::uint64_t unplaced = 0;
  std::uint64_t odd = 0;  // features that cannot be used, in whole or in part
  std::string first_odd;  // the first such error: "feature 3: a coordinate is not a number"
  std::string renamed;    // the first class name in which a slash was replaced by "_"
  OutlineFormat format = OutlineFormat::geojson;
  std::int64_t width = 0;  // of the annotated image, in pixels; 0 if the file does not say
  std::int64_t height = 0;
  std::string joined;  // ImageJ: the first name like "cell-2" that was counted as "cell"
  // For COCO and VIA: the outlines of each listed image, whose path is in their `image`.
  std::vector<Annotations> of_images;
  std::string image;
  bool are_detections = false;  // the objects are QuPath's detections; annotations are background
};

}  // namespace frag
