// SPDX-License-Identifier: Apache-2.0
//
// The polygons and run lengths of COCO (https://cocodataset.org/#format-data).
#include <algorithm>
#include <array>
#include <map>
#include <span>
#include <utility>

#include "libfrag/base/unicode.h"
#include "libfrag/image/geometry/tiling.h"
#include "libfrag/labels/outlines/json_parts.h"

namespace frag::json_parts {
namespace {

constexpr const char* kWrongRuns = "its run lengths do not fill its size";
constexpr std::int64_t kLongestRun = kMaxEdge * kMaxEdge;

std::int64_t coco_edge(const JsonPart& json) {
  double edge = 0;
  const bool is_edge = json.get(edge) == simdjson::SUCCESS && edge >= 1 && edge <= double{kMaxEdge};
  return is_edge ? static_cast<std::int64_t>(edge) : 0;
}

// Each letter has five bits of a signed number, and a sixth if more follow. From the fourth on,
// numbers are differences to the run before the last.
std::vector<std::int64_t> runs_in_letters(std::string_view letters) {
  constexpr int kBits = 5, kSign = 16, kMore = 32, kMostBits = 45;
  std::vector<std::int64_t> runs;
  std::int64_t number = 0;
  int shift = 0;
  for (const char letter : letters) {
    const int bits = letter - '0';
    if (bits < 0 || bits >= 2 * kMore || shift >= kMostBits) throw InvalidOutline(kWrongRuns);
    number |= std::int64_t{bits % kMore} << shift;
    shift += kBits;
    if (bits >= kMore) continue;
    if (bits >= kSign) number -= std::int64_t{1} << shift;
    if (runs.size() > 2) number += runs[runs.size() - 2];
    if (number < 0 || number > kLongestRun) throw InvalidOutline(kWrongRuns);
    runs.push_back(std::exchange(number, 0));
    shift = 0;
  }
  if (shift > 0) throw InvalidOutline(kWrongRuns);
  return runs;
}

std::vector<std::int64_t> runs_in(const JsonPart& counts) {
  if (std::string_view letters; counts.get(letters) == simdjson::SUCCESS)
    return runs_in_letters(letters);
  std::vector<std::int64_t> runs;
  for (const element item : json_list(counts, "\"counts\"")) {
    const std::int64_t run = json_integer(element(item)).value_or(-1);
    if (run < 0 || run > kLongestRun) throw InvalidOutline(kWrongRuns);
    runs.push_back(run);
  }
  return runs;
}

// Runs go down the columns, outside and inside in turns. Each inner one is up to three boxes.
std::vector<AnnotationRing> rings_of_runs(const std::vector<std::int64_t>& runs, std::int64_t width,
                                          std::int64_t height) {
  const auto corner = [](std::int64_t x, std::int64_t y) {
    return OutlineCorner{static_cast<double>(x), static_cast<double>(y)};
  };
  std::vector<AnnotationRing> rings;
  std::int64_t at = 0;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    const std::int64_t end = at + runs[i];
    if (end > width * height) throw InvalidOutline(kWrongRuns);
    while (i % 2 == 1 && at < end) {
      const std::int64_t x = at / height, y = at % height;
      const std::int64_t rows = std::min(height - y, end - at);
      const std::int64_t columns = rows == height ? (end - at) / height : 1;
      rings.push_back(
          ring_of_corners(rectangle_corners(corner(x, y), corner(x + columns, y + rows))));
      at += columns * rows;
    }
    at = end;
  }
  if (at != width * height) throw InvalidOutline(kWrongRuns);
  return rings;
}

void take_runs(const object& runs, const std::string& class_name, OutlineList& list) {
  const array size = json_list(runs["size"], "\"size\"");
  const std::int64_t height = coco_edge(size.at(0)), width = coco_edge(size.at(1));
  Annotations& found = list.found;
  if (width == 0 || height == 0 ||
      (found.width > 0 && (width != found.width || height != found.height)))
    throw InvalidOutline("the size of its run lengths is not that of its image");
  found.width = width;
  found.height = height;
  std::vector<AnnotationRing> rings = rings_of_runs(runs_in(runs["counts"]), width, height);
  if (rings.empty()) throw EmptyOutline("its run lengths cover nothing");
  list.add({class_name, std::move(rings)});
}

void take_coco_polygon(const array& polygon, const std::string& class_name, OutlineList& list) {
  std::vector<double> numbers;
  for (const element number : polygon)
    numbers.push_back(json_number(element(number), "a coordinate is not a number"));
  if (numbers.size() % 2 != 0) throw InvalidOutline("a point has fewer than two coordinates");
  OutlineCorners corners;
  for (std::size_t i = 0; i < numbers.size(); i += 2)
    corners.push_back({numbers[i], numbers[i + 1]});
  list.add(class_name, corners);
}

void take_segmentation(const JsonPart& json, const std::string& class_name, OutlineList& list) {
  if (object runs; json.get(runs) == simdjson::SUCCESS) return take_runs(runs, class_name, list);
  // A table keeps a list as its text.
  if (std::string_view text; json.get(text) == simdjson::SUCCESS && text.starts_with('[')) {
    simdjson::dom::parser parser;
    const std::string copy(text);
    if (parser.allocate(copy.size(), 4) != simdjson::SUCCESS)
      throw InvalidOutline("it is too long");
    return take_segmentation(parser.parse(copy), class_name, list);
  }
  array polygons;
  if (json.get(polygons) != simdjson::SUCCESS || polygons.size() == 0)
    throw InvalidOutline("it has only a box, which is no area; export the segmentation");
  if (polygons.at(0).is_number()) return take_coco_polygon(polygons, class_name, list);
  for (const element polygon : polygons)
    take_coco_polygon(json_list(element(polygon), "a polygon"), class_name, list);
}

// Empty if the annotation has no usable box.
AnnotationRing ring_of_coco_box(const JsonPart& box) {
  std::array<double, 4> numbers{};
  for (std::size_t i = 0; i < numbers.size(); ++i) {
    if (box.at(i).get(numbers.at(i)) != simdjson::SUCCESS || std::abs(numbers.at(i)) > kMaxEdge)
      return {};
  }
  const auto [x, y, width, height] = numbers;
  if (width <= 0 || height <= 0) return {};
  return ring_of_corners(rectangle_corners({x, y}, {x + width, y + height}));
}

// 1, 1.0, "1" and "1.0" are one id.
std::string coco_id(const JsonPart& json) {
  const std::string id = json_name(json);
  return id.ends_with(".0") ? id.substr(0, id.size() - 2) : id;
}

Annotations coco_image(const element& item) {
  Annotations image;
  image.format = OutlineFormat::coco;
  image.image = normal_form(json_name(item["file_name"]));
  std::ranges::replace(image.image, '\\', '/');
  image.height = coco_edge(item["height"]);
  image.width = image.height > 0 ? coco_edge(item["width"]) : 0;
  return image;
}

}  // namespace

void read_coco(const object& top, OutlineList& list) {
  std::vector<Annotations> images;
  std::map<std::string, std::size_t> image_of_id;
  for (const element item : json_list(top["images"], "\"images\"")) {
    if (!image_of_id.emplace(coco_id(item["id"]), images.size()).second)
      list.refuse("two images of this COCO file have the same id; export it again");
    images.push_back(coco_image(item));
  }
  std::map<std::string, std::string> class_of_id;
  if (array categories; top["categories"].get(categories) == simdjson::SUCCESS) {
    for (const element item : categories)
      class_of_id[coco_id(item["id"])] = json_name(item["name"]);
  }
  std::uint64_t number = 0;
  for (const element item : json_list(top["annotations"], "\"annotations\"")) {
    const std::string place = "annotation " + std::to_string(++number);
    const auto image = image_of_id.find(coco_id(item["image_id"]));
    if (image == image_of_id.end())
      list.refuse(place + " is of an image that this COCO file does not list; export it again");
    std::swap(list.found, images[image->second]);
    const std::string category = coco_id(item["category_id"]);
    const std::size_t before = list.found.regions.size();
    list.attempt(
        place,
        [&] {
          take_segmentation(item["segmentation"], category.empty() ? "" : class_of_id[category],
                            list);
        },
        [&] { return ring_of_coco_box(item["bbox"]); });
    for (Region& region : std::span(list.found.regions).subspan(before))
      region.is_crowd = coco_id(item["iscrowd"]) == "1";
    std::swap(list.found, images[image->second]);
  }
  list.found.format = OutlineFormat::coco;
  list.found.of_images = std::move(images);
}

}  // namespace frag::json_parts
