// SPDX-License-Identifier: Apache-2.0
//
// The list to which the readers of all annotation formats add their features. It checks corners and
// classes. Private to libfrag/labels. Not thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "libfrag/image/page.h"
#include "libfrag/labels/outlines/regions.h"

namespace frag {

// Thrown for one unusable feature. OutlineList::attempt() catches it, so the file is still read.
struct InvalidOutline : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// Thrown for an outline that covers no area.
struct EmptyOutline : InvalidOutline {
  using InvalidOutline::InvalidOutline;
};

// A corner of an outline, in pixels.
struct OutlineCorner {
  double x = 0;
  double y = 0;
};
using OutlineCorners = std::vector<OutlineCorner>;

// The polygon of the box with opposite corners `a` and `b`, rounded with the diameter `rounding`.
OutlineCorners rectangle_corners(OutlineCorner a, OutlineCorner b, double rounding = 0);
OutlineCorners ellipse_corners(OutlineCorner a, OutlineCorner b);

// Parses a number with a decimal point or comma. Throws InvalidOutline for any other text.
double coordinate_in(std::string_view text);

// Converts pixels to a ring, dropping a repeated first corner. Empty for fewer than three corners.
// Throws InvalidOutline for a coordinate that is not finite, or whose magnitude exceeds 2 *
// kMaxEdge.
AnnotationRing ring_of_corners(const OutlineCorners& corners);

// The smallest upright box around a ring.
struct RingBounds {
  explicit RingBounds(const AnnotationRing& ring);
  bool meets(const RingBounds& other) const;

  AnnotationPoint low, high;
};

class OutlineList {
 public:
  static constexpr std::uint64_t kMostCorners = std::uint64_t{1} << 25;

  explicit OutlineList(std::string file) : file_(std::move(file)) {}

  // Rejects the whole file: throws Errc::bad_input with its name and `why`.
  [[noreturn]] void refuse(const std::string& why) const;

  // Rejects the file for its unsupported format: throws ForeignOutlines with its name and `why`.
  [[noreturn]] void refuse_format(const std::string& why) const;

  // Calls `read` for one `feature`, such as "feature 3", and records an InvalidOutline in `found`
  // instead of failing. `box`, if given, then returns where the feature lies, or an empty ring.
  void attempt(const std::string& feature, const std::function<void()>& read,
               const std::function<AnnotationRing()>& box = {});

  // Adds a region, cleaning its class name and dropping empty rings. Throws InvalidOutline if the
  // first ring is empty or the name cannot be a class.
  void add(Region region);
  void add(std::string class_name, const OutlineCorners& corners);

  // Adds `count` to the file's corners, and rejects the file if they exceed kMostCorners.
  void count_corners(std::uint64_t count);

  Annotations found;
  QuPathObjects wanted = QuPathObjects::annotations;

 private:
  std::string class_named(std::string_view written);

  std::string file_;
  std::uint64_t corners_ = 0;
  int open_attempts_ = 0;  // depth of nested attempt() calls; the outermost is one annotation
  std::uint64_t annotations_ = 0;
};

}  // namespace frag
