// SPDX-License-Identifier: Apache-2.0
//
// The exports and projects of the VGG Image Annotator, versions 1 and 2.
#include <algorithm>
#include <cmath>
#include <utility>

#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/labels/outlines/json_parts.h"

namespace frag::json_parts {
namespace {

// The user names the attributes. A box that is ticked is a key with the value true.
std::string class_of_via_region(const JsonPart& attributes) {
  object all;
  if (attributes.get(all) != simdjson::SUCCESS || all.size() == 0) return "object";
  for (const char* key : {"class", "label", "type", "name"}) {
    if (std::string name = json_name(all.at_key_case_insensitive(key)); !name.empty()) return name;
  }
  for (const auto [key, value] : all) {
    if (std::string name = json_name(element(value)); !name.empty()) return name;
    if (object ticked; value.get(ticked) == simdjson::SUCCESS && ticked.size() == 1)
      return std::string((*ticked.begin()).key);
  }
  return {};
}

OutlineCorners via_ellipse(OutlineCorner centre, OutlineCorner radius, double turn) {
  OutlineCorners corners = ellipse_corners({-radius.x, -radius.y}, radius);
  for (OutlineCorner& one : corners) {
    one = {centre.x + one.x * std::cos(turn) - one.y * std::sin(turn),
           centre.y + one.x * std::sin(turn) + one.y * std::cos(turn)};
  }
  return corners;
}

void take_via_region(const element& region, OutlineList& list) {
  const JsonPart shape = region["shape_attributes"];
  const std::string kind = json_name(shape["name"]);
  const auto number = [&](const char* key) {
    return json_number(shape[key], "a coordinate is not a number");
  };
  OutlineCorners corners;
  if (kind == "point" || kind == "polyline") {
    ++list.found.shapes;
    return;
  }
  if (kind == "polygon") {
    for (const element x : json_list(shape["all_points_x"], "\"all_points_x\""))
      corners.push_back({json_number(element(x), "a coordinate is not a number"), 0});
    const array ys = json_list(shape["all_points_y"], "\"all_points_y\"");
    auto corner = corners.begin();
    for (const element y : ys) {
      if (corner == corners.end()) throw InvalidOutline("a point has fewer than two coordinates");
      (corner++)->y = json_number(element(y), "a coordinate is not a number");
    }
    if (corner != corners.end()) throw InvalidOutline("a point has fewer than two coordinates");
  } else if (kind == "rect") {
    corners = rectangle_corners({number("x"), number("y")},
                                {number("x") + number("width"), number("y") + number("height")});
  } else if (kind == "circle") {
    corners = via_ellipse({number("cx"), number("cy")}, {number("r"), number("r")}, 0);
  } else if (kind == "ellipse") {
    corners = via_ellipse({number("cx"), number("cy")}, {number("rx"), number("ry")},
                          shape["theta"].is_number() ? number("theta") : 0);
  } else {
    throw InvalidOutline("it is of the type " + in_quotes(one_line(kind, 40)));
  }
  list.add(class_of_via_region(region["region_attributes"]), corners);
}

// Version 1 has an object of regions, and version 2 a list.
std::vector<element> regions_of_via_image(const JsonPart& regions) {
  std::vector<element> all;
  if (object keyed; regions.get(keyed) == simdjson::SUCCESS) {
    for (const auto [key, region] : keyed) all.push_back(region);
  } else if (array listed; regions.get(listed) == simdjson::SUCCESS) {
    for (const element region : listed) all.push_back(region);
  }
  return all;
}

}  // namespace

bool read_via(const object& top, OutlineList& list) {
  object entries = top;
  if (object of_project; top["_via_img_metadata"].get(of_project) == simdjson::SUCCESS)
    entries = of_project;
  std::vector<Annotations> images;
  for (const auto [key, entry] : entries) {
    if (!entry["filename"].is_string() || entry["regions"].error() != simdjson::SUCCESS) continue;
    Annotations& image = images.emplace_back();
    image.format = OutlineFormat::via;
    image.image = normal_form(json_name(entry["filename"]));
    std::ranges::replace(image.image, '\\', '/');
    std::swap(list.found, image);
    std::uint64_t number = 0;
    for (const element region : regions_of_via_image(entry["regions"]))
      list.attempt("region " + std::to_string(++number), [&] { take_via_region(region, list); });
    std::swap(list.found, image);
  }
  if (images.empty()) return false;
  list.found.format = OutlineFormat::via;
  list.found.of_images = std::move(images);
  return true;
}

}  // namespace frag::json_parts
