// SPDX-License-Identifier: Apache-2.0
//
// ImageJ's .roi files. The layout is that of its class ij.io.RoiDecoder: a header of 64 bytes,
// corners, and a second header. Numbers are big-endian.
#include <re2/re2.h>

#include <algorithm>
#include <bit>
#include <filesystem>
#include <set>

#include "libfrag/base/recode.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/labels/outlines/outline_readers.h"

namespace frag {
namespace {

// Turns the segments of a java.awt.geom.PathIterator into rings.
class RoiPath {
 public:
  // The types between are lines and curves, with as many points as their number.
  static constexpr int kMove = 0, kClose = 4;

  void move_to(OutlineCorner corner) {
    close();
    corners_ = {corner};
  }

  // A line or a Bezier curve from the last corner.
  void curve_to(OutlineCorners controls) {
    if (corners_.empty()) throw InvalidOutline("its path has no start");
    const int steps = controls.size() == 1 ? 1 : 16;
    controls.insert(controls.begin(), corners_.back());
    for (int step = 1; step < steps; ++step)
      corners_.push_back(point_at(controls, static_cast<double>(step) / steps));
    corners_.push_back(controls.back());
  }

  std::vector<AnnotationRing> rings() {
    close();
    return std::move(rings_);
  }

 private:
  static OutlineCorner point_at(OutlineCorners points, double t) {
    for (; points.size() > 1; points.pop_back()) {
      for (std::size_t i = 0; i + 1 < points.size(); ++i) {
        points[i] = {points[i].x + t * (points[i + 1].x - points[i].x),
                     points[i].y + t * (points[i + 1].y - points[i].y)};
      }
    }
    return points.front();
  }

  void close() {
    AnnotationRing ring = ring_of_corners(corners_);
    if (!ring.empty()) rings_.push_back(std::move(ring));
  }

  OutlineCorners corners_;
  std::vector<AnnotationRing> rings_;
};

class RoiFile {
 public:
  explicit RoiFile(const PackedFile& file) : file_(file) {
    constexpr std::size_t kMostBytes = std::size_t{16} << 20;
    if (!is_imagej_roi(file.bytes)) throw InvalidOutline("it is not a ROI of ImageJ");
    if (file.bytes.size() > kMostBytes) throw InvalidOutline("it has more than 16 MiB");
    second_ = number(kSecondHeader, 4);
  }

  bool is_area() const {
    const std::uint32_t subtype = number(kSubtype, 2);
    if (subtype == kText || subtype == kImage) return false;
    if (type() > kPoint)
      throw InvalidOutline("it is of the unknown type " + std::to_string(type()));
    return type() <= kOval || type() == kFreehand || type() == kTraced;
  }

  std::vector<AnnotationRing> rings() const {
    if (number(kPathSize, 4) > 0) return path();
    return {ring_of_corners(type() == kRectangle || type() == kOval ? box() : polygon())};
  }

  // ImageJ counts from 1, and shows a ROI without a position on every slice.
  AnnotationPlane plane() const {
    return {
        std::int64_t{of_second(kSlice, 4)} - 1, std::int64_t{of_second(kFrame, 4)} - 1,
        std::max(std::int64_t{static_cast<std::int32_t>(number(kPosition, 4))}, std::int64_t{0}) -
            1};
  }

  // Its name, unless ImageJ made that from its place, as in "0123-0456"; else its group.
  std::string class_name() const {
    static const RE2 kAutomatic(R"(\d{4,}-\d{4,}(-\d+)*)");
    std::string given = name();
    if (!RE2::FullMatch(given, kAutomatic)) return given;
    const std::uint32_t group = number(kVersion, 2) >= 228 ? of_second(kGroup, 1) : 0;
    return group == 0 ? "" : "Group " + std::to_string(group);
  }

  // The ROI Manager tells ROIs of one name apart as "tumour-1", "tumour-2", ... Since version 228
  // of the format, it numbers only the files, and the name within each is the user's.
  bool may_be_numbered() const {
    return number(kVersion, 2) < 228 || of_second(kNameLength, 4) == 0;
  }

 private:
  // Offsets in the first header, and in the second.
  static constexpr std::size_t kVersion = 4, kType = 6, kTop = 8, kLeft = 10, kBottom = 12,
                               kRight = 14, kCount = 16, kExactBox = 18, kLargeCount = 18,
                               kPathSize = 36, kSubtype = 48, kOptions = 50, kRounding = 54,
                               kPosition = 56, kSecondHeader = 60, kCorners = 64;
  static constexpr std::size_t kSlice = 8, kFrame = 12, kName = 16, kNameLength = 20, kGroup = 30;
  // Types, subtypes and an option.
  static constexpr std::uint32_t kRectangle = 1, kOval = 2, kFreehand = 7, kTraced = 8, kPoint = 10;
  static constexpr std::uint32_t kText = 1, kImage = 4, kSubpixelOption = 128;

  std::string_view part(std::size_t at, std::size_t count) const {
    if (at > file_.bytes.size() || count > file_.bytes.size() - at)
      throw InvalidOutline("it ends early");
    return std::string_view(file_.bytes).substr(at, count);
  }

  std::uint32_t number(std::size_t at, std::size_t count) const {
    std::uint32_t value = 0;
    for (const char byte : part(at, count)) value = value << 8 | static_cast<std::uint8_t>(byte);
    return value;
  }

  std::uint32_t of_second(std::size_t at, std::size_t count) const {
    return second_ == 0 ? 0 : number(second_ + at, count);
  }

  // ImageJ takes 16 bits for -5,000 to 60,535.
  double pixel(std::size_t at) const {
    const double value = number(at, 2);
    return value > 60535 ? value - 65536 : value;
  }

  double real(std::size_t at) const { return std::bit_cast<float>(number(at, 4)); }
  std::uint32_t type() const { return number(kType, 1); }

  bool is_exact(std::uint32_t since) const {
    return number(kVersion, 2) >= since && (number(kOptions, 2) & kSubpixelOption) != 0;
  }

  std::string name() const {
    const std::size_t at = of_second(kName, 4), length = of_second(kNameLength, 4);
    if (at == 0 || length == 0) return std::filesystem::path(file_.name).stem().string();
    return recode_to_utf8(part(at, 2 * length), "UTF-16BE").text;
  }

  OutlineCorners box() const {
    OutlineCorner a{pixel(kLeft), pixel(kTop)}, b{pixel(kRight), pixel(kBottom)};
    if (is_exact(223)) {
      a = {real(kExactBox), real(kExactBox + 4)};
      b = {a.x + real(kExactBox + 8), a.y + real(kExactBox + 12)};
    }
    return type() == kOval ? ellipse_corners(a, b) : rectangle_corners(a, b, number(kRounding, 2));
  }

  // All x, then all y, from the corner of its box; exact ones follow, from that of the image.
  OutlineCorners polygon() const {
    std::size_t count = number(kCount, 2);
    if (count == 0) count = number(kLargeCount, 4);
    OutlineCorners corners;
    for (std::size_t i = 0; i < count; ++i) {
      if (is_exact(222)) {
        corners.push_back({real(kCorners + 4 * (count + i)), real(kCorners + 4 * (2 * count + i))});
      } else {
        corners.push_back({pixel(kLeft) + pixel(kCorners + 2 * i),
                           pixel(kTop) + pixel(kCorners + 2 * (count + i))});
      }
    }
    return corners;
  }

  // A composite: floats, each segment's type followed by its points.
  std::vector<AnnotationRing> path() const {
    RoiPath path;
    const std::size_t end = kCorners + std::size_t{4} * number(kPathSize, 4);
    for (std::size_t at = kCorners; at < end;) {
      const double segment = real(at);
      at += 4;
      if (!(segment >= 0 && segment <= 4)) throw InvalidOutline("its path has an unknown segment");
      const int kind = static_cast<int>(segment);
      if (kind == RoiPath::kClose) continue;
      OutlineCorners points;
      for (int i = 0; i < std::max(1, kind); ++i, at += 8)
        points.push_back({real(at), real(at + 4)});
      if (kind == RoiPath::kMove) {
        path.move_to(points.front());
      } else {
        path.curve_to(std::move(points));
      }
    }
    return path.rings();
  }

  const PackedFile& file_;
  std::size_t second_ = 0;  // offset of the second header; 0: none
};

// Takes "tumour-1" for "tumour" if another ROI has that name.
void join_numbered_names(Annotations& found) {
  std::vector<Region>& regions = found.regions;
  static const RE2 kNumbered(R"((.+)-\d+)");
  std::set<std::string> names;
  for (const Region& region : regions) names.insert(region.class_name);
  for (Region& region : regions) {
    std::string plain;
    while (RE2::FullMatch(region.class_name, kNumbered, &plain) && names.contains(plain)) {
      if (found.joined.empty()) found.joined = region.class_name;
      region.class_name = plain;
    }
  }
}

}  // namespace

bool is_imagej_roi(std::string_view bytes) {
  return bytes.starts_with("Iout");
}

void read_imagej_outlines(const std::vector<PackedFile>& files, OutlineList& list) {
  list.found.format = OutlineFormat::imagej;
  bool may_be_numbered = false;
  for (const PackedFile& file : files) {
    list.attempt(one_line(file.name, 80), [&] {
      const RoiFile roi(file);
      may_be_numbered = may_be_numbered || roi.may_be_numbered();
      if (roi.is_area()) {
        list.add({.class_name = roi.class_name(), .rings = roi.rings(), .plane = roi.plane()});
      } else {
        ++list.found.shapes;
      }
    });
  }
  if (may_be_numbered) join_numbered_names(list.found);
}

}  // namespace frag
