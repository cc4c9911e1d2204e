// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/input/region.h"

#include <algorithm>
#include <array>
#include <cmath>

#include "libfrag/base/option_names.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/dataset/recipe/label_pattern.h"
#include "libfrag/export/fragment_table.h"
#include "libfrag/image/formats/formats.h"
#include "libfrag/labels/labels.h"
#include "libfrag/labels/masks/label_map.h"
#include "libfrag/labels/masks/valid_region.h"
#include "libfrag/labels/outlines/annotations.h"
#include "libfrag/labels/outlines/shown_outlines.h"

namespace frag::trainer {
namespace {

Box box_of_region(const std::string& text) {
  std::vector<std::int64_t> numbers;
  for (const std::string& one : split_text(text, ','))
    numbers.push_back(parse_integer(trimmed(one)).value_or(-1));
  if (numbers.size() != 4 || std::ranges::min(numbers) < 0 ||
      std::ranges::max(numbers) > kMaxEdge || numbers[2] * numbers[3] == 0) {
    throw Error(Errc::usage, "<region> is "_spelled + in_quotes(text) +
                                 "; give a box as X,Y,WIDTH,HEIGHT in whole pixels of the file, as "
                                 "in 0,0,800,600, or a file of outlines");
  }
  return {numbers[0], numbers[1], numbers[2], numbers[3]};
}

Annotations outline_of_box(const Box& box) {
  const std::int64_t left = box.x * kAnnotationUnit, right = left + box.width * kAnnotationUnit;
  const std::int64_t top = box.y * kAnnotationUnit, bottom = top + box.height * kAnnotationUnit;
  Annotations outline;
  outline.regions.push_back(
      {kInsideRegion, {{{left, top}, {right, top}, {right, bottom}, {left, bottom}}}});
  return outline;
}

}  // namespace

Placement placement_on_page(const Picture& picture, const Footprint& place) {
  const std::int64_t width = picture.tiling.width(), height = picture.tiling.height();
  const Box box{std::llround(place.x), std::llround(place.y),
                std::llround(static_cast<double>(width) * place.pixel_width),
                std::llround(static_cast<double>(height) * place.pixel_height)};
  return {width, height, box, std::max(picture.page_width, box.x + box.width),
          std::max(picture.page_height, box.y + box.height)};
}

bool names_outlines(const std::string& pattern) {
  return std::ranges::contains(std::array{".zip", ".roi", ".json", ".geojson", ".xml", ".gz"},
                               lower_extension(pattern));
}

std::filesystem::path sidecar_of(const std::string& pattern, const std::string& image,
                                 const std::filesystem::path& file) {
  const bool is_beside = pattern.starts_with("{dir}") && !file.empty();
  const std::filesystem::path folder = is_beside ? file.parent_path() : "";
  const std::string name = is_beside ? file.filename().string() : image;
  const std::string found = existing_sidecar(folder, pattern, name);
  return folder / (found.empty() ? sidecar_name(pattern, name) : found);
}

RegionRule::RegionRule(std::string text) : text_(std::move(text)) {
  if (text_.empty() || std::filesystem::is_regular_file(text_)) return;
  if (text_.find_first_not_of("0123456789,.- ") == std::string::npos) {
    box_ = box_of_region(text_);
  } else if (const std::string problem = pattern_problem(text_); !problem.empty()) {
    throw Error(Errc::usage, "<region> "_spelled + problem);
  } else if (!text_.contains('{')) {
    throw Error(Errc::not_found,
                text_ +
                    ": this file does not exist; <region> takes X,Y,WIDTH,HEIGHT, a file of "
                    "outlines, or a pattern such as '{dir}/{stem}.geojson'"_spelled);
  }
}

std::filesystem::path RegionRule::file_for(const PictureOrigin& origin) const {
  if (text_.empty()) return origin.region;
  if (box_) return {};
  if (std::filesystem::is_regular_file(text_)) return text_;
  return sidecar_of(text_, origin.name, origin.files.empty() ? "" : origin.files.front());
}

void RegionRule::apply(const PictureOrigin& origin, Picture& picture) const {
  const std::filesystem::path file = file_for(origin);
  if (!limits(origin)) return;
  if (!picture.footprint)
    throw Error(Errc::bad_input,
                "a stripped dataset does not record where its pixels were; for <region>, give the "
                "image files"_spelled);
  const Placement placement = placement_on_page(picture, *picture.footprint);
  if (looks_like_image(file) && std::filesystem::is_regular_file(file)) {
    picture.region = std::make_shared<const LabelImage>(
        region_in_mask(file, {picture.page, picture.all_pages, true}, placement));
    return;
  }
  OutlinedPage page;
  page.info.width = placement.original_width;
  page.info.height = placement.original_height;
  page.info.origin_x = std::llround(picture.footprint->origin_x);
  page.info.origin_y = std::llround(picture.footprint->origin_y);
  page.rest = "outside";  // so that a region beside the image gets the message below
  const ShownOutlines shown = show_outlines(
      box_ ? outline_of_box(*box_) : outlines_of_region(file, picture.slice), page, {});
  const CellGrid grid(placement, page.info.width, page.info.height, CellGrid::kMaxCell);
  LabelImage mask = draw_mask(grid, shown.annotations, std::array{std::string(kInsideRegion)});
  if (mask.areas().front() == 0) {
    throw Error(Errc::bad_input,
                "the region lies beside it, or is smaller than a pixel after scaling; give it in "
                "pixels of the file, which has " +
                    std::to_string(page.info.width) + "x" + std::to_string(page.info.height));
  }
  for (const std::string& note : shown.notes)
    picture.remarks.push_back({"in its region, " + note, true});
  const auto is_beyond = [&](const AnnotationPoint& point) {
    return point.x > (page.info.width + 1) * kAnnotationUnit ||
           point.y > (page.info.height + 1) * kAnnotationUnit;
  };
  if (std::ranges::any_of(shown.annotations.regions, [&](const Region& one) {
        return one.class_name == kInsideRegion && std::ranges::any_of(one.rings.front(), is_beyond);
      }))
    picture.remarks.push_back(
        {"the region extends beyond the image; only its part inside counts", true});
  picture.region = std::make_shared<const LabelImage>(std::move(mask));
}

void keep_tiles_in_region(Picture& picture) {
  if (!picture.region) return;
  const Tiling& tiling = picture.tiling;
  std::erase_if(picture.tiles, [&](std::uint64_t number) {
    const TileAddress tile = tiling.locate(number);
    const SourcePoint centre =
        place_of(tiling.width(), tiling.height(), picture.angles[tile.angle], tiling.frame(tile))
            .centre;
    return *picture.region->part({centre.x / kPositionUnit, centre.y / kPositionUnit, 1, 1})
                .row(0) != 0;
  });
  if (picture.tiles.empty())
    throw Error(Errc::bad_input, "no tile has its centre in the region; give a larger one");
}

}  // namespace frag::trainer
