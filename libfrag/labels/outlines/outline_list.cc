// SPDX-License-Identifier: Apache-2.0
#include "libfrag/labels/outlines/outline_list.h"

#include <algorithm>
#include <cmath>
#include <numbers>

#include "libfrag/base/error.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/dataset/recipe/label_rule.h"
#include "libfrag/image/geometry/tiling.h"

namespace frag {
namespace {

// Edges of sources have at most kMaxEdge pixels; a stroke may end outside.
constexpr double kMaxCoordinate = 2.0 * static_cast<double>(kMaxEdge);

std::int64_t in_annotation_units(double pixels) {
  if (!std::isfinite(pixels)) throw InvalidOutline("a coordinate is not a number");
  if (std::abs(pixels) > kMaxCoordinate) {
    throw InvalidOutline("the coordinate " + one_line(format_fixed(pixels, 0), 24) +
                         " is outside any image; coordinates must be pixels at full resolution");
  }
  return std::llround(pixels * static_cast<double>(kAnnotationUnit));
}

// A box whose corners are quarters of an ellipse with these radii.
OutlineCorners rounded_box(OutlineCorner a, OutlineCorner b, OutlineCorner radius) {
  constexpr int kSteps = 32;  // per quarter: within 0.03 % of the radius
  const OutlineCorner low{std::min(a.x, b.x) + radius.x, std::min(a.y, b.y) + radius.y};
  const OutlineCorner high{std::max(a.x, b.x) - radius.x, std::max(a.y, b.y) - radius.y};
  OutlineCorners corners;
  double turned = 0;
  for (const OutlineCorner& centre : {high, {low.x, high.y}, low, {high.x, low.y}}) {
    for (int step = 0; step <= kSteps; ++step) {
      const double angle = (turned + step) * std::numbers::pi / (2 * kSteps);
      corners.push_back(
          {centre.x + radius.x * std::cos(angle), centre.y + radius.y * std::sin(angle)});
    }
    turned += kSteps;
  }
  return corners;
}

std::string with_plain_blanks(std::string text) {
  for (const std::string_view blank : {"\u00a0", "\u202f", "\u3000", "\t", "\r", "\n"}) {
    for (auto at = text.find(blank); at != std::string::npos; at = text.find(blank, at))
      text.replace(at, blank.size(), " ");
  }
  return std::string(trimmed(text));
}

}  // namespace

OutlineCorners rectangle_corners(OutlineCorner a, OutlineCorner b, double rounding) {
  if (rounding <= 0) return {a, {b.x, a.y}, b, {a.x, b.y}};
  return rounded_box(
      a, b,
      {std::min(rounding, std::abs(b.x - a.x)) / 2, std::min(rounding, std::abs(b.y - a.y)) / 2});
}

OutlineCorners ellipse_corners(OutlineCorner a, OutlineCorner b) {
  return rounded_box(a, b, {std::abs(b.x - a.x) / 2, std::abs(b.y - a.y) / 2});
}

double coordinate_in(std::string_view text) {
  std::string number(trimmed(text));
  std::replace(number.begin(), number.end(), ',', '.');
  const auto value = parse_number(number);
  if (!value)
    throw InvalidOutline("a coordinate is not a number: " + in_quotes(one_line(text, 24)));
  return *value;
}

AnnotationRing ring_of_corners(const OutlineCorners& corners) {
  AnnotationRing ring;
  for (const OutlineCorner& corner : corners)
    ring.push_back({in_annotation_units(corner.x), in_annotation_units(corner.y)});
  if (!ring.empty() && ring.front() == ring.back()) ring.pop_back();
  if (ring.size() < 3) ring.clear();
  return ring;
}

RingBounds::RingBounds(const AnnotationRing& ring) : low(ring.front()), high(low) {
  for (const AnnotationPoint& point : ring) {
    low = {std::min(low.x, point.x), std::min(low.y, point.y)};
    high = {std::max(high.x, point.x), std::max(high.y, point.y)};
  }
}

bool RingBounds::meets(const RingBounds& other) const {
  return low.x < other.high.x && other.low.x < high.x && low.y < other.high.y &&
         other.low.y < high.y;
}

void OutlineList::refuse(const std::string& why) const {
  throw Error(Errc::bad_input, file_ + ": " + why);
}

void OutlineList::refuse_format(const std::string& why) const {
  throw ForeignOutlines(file_ + ": " + why);
}

void OutlineList::attempt(const std::string& feature, const std::function<void()>& read,
                          const std::function<AnnotationRing()>& box) {
  if (open_attempts_++ == 0) ++annotations_;
  try {
    read();
  } catch (const InvalidOutline& odd) {
    if (found.odd++ == 0) found.first_odd = feature + ": " + odd.what();
    if (AnnotationRing ring = box ? box() : AnnotationRing(); !ring.empty()) {
      found.unknown.push_back({.class_name = "", .rings = {std::move(ring)}, .is_unread = true});
    } else if (dynamic_cast<const EmptyOutline*>(&odd) == nullptr) {
      ++found.unplaced;
    }
  }
  --open_attempts_;
}

void OutlineList::count_corners(std::uint64_t count) {
  corners_ += count;
  if (corners_ > kMostCorners)
    refuse("more than " + format_count(kMostCorners) + " corners; simplify the outlines");
}

std::string OutlineList::class_named(std::string_view written) {
  constexpr std::size_t kMostBytes = 255;  // of a folder's name
  std::string name = normal_form(written);
  if (name.size() > kMostBytes)
    throw InvalidOutline("its class has more than 255 bytes; rename it");
  name = with_plain_blanks(std::move(name));
  if (name.empty()) return name;
  const auto is_slash = [](char c) { return c == '/' || c == '\\'; };
  if (found.renamed.empty() && std::any_of(name.begin(), name.end(), is_slash))
    found.renamed = name;
  std::replace_if(name.begin(), name.end(), is_slash, '_');
  const std::string problem = class_name_problem(name);
  if (!problem.empty())
    throw InvalidOutline("its class " + in_quotes(printable(name)) + " " + problem + "; rename it");
  return name;
}

void OutlineList::add(Region region) {
  if (region.rings.empty() || region.rings.front().empty())
    throw EmptyOutline("it has fewer than three corners");
  std::erase(region.rings, AnnotationRing());
  for (const AnnotationRing& ring : region.rings) count_corners(ring.size());
  region.class_name = class_named(region.class_name);
  region.annotation = open_attempts_ > 0 ? annotations_ : 0;
  if (region.class_name.empty()) {
    ++found.unclassified;
    found.unknown.push_back(std::move(region));
  } else {
    found.regions.push_back(std::move(region));
  }
}

void OutlineList::add(std::string class_name, const OutlineCorners& corners) {
  add({std::move(class_name), {ring_of_corners(corners)}});
}

}  // namespace frag
