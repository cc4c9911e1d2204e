// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/output/point_sheet.h"

#include <algorithm>
#include <numeric>
#include <utility>
#include "libfrag/base/file.h"
#include "libfrag/base/shell_word.h"
#include "libfrag/base/text.h"
#include "libfrag/report/html.h"
#include "libfrag/report/on_screen.h"
#include "trainer/evaluation/point_count/point_table.h"
#include "trainer/prediction/planes.h"

namespace frag::trainer {
namespace {

constexpr std::int64_t kPointReach = 52, kPointPicture = 3 * (2 * kPointReach + 1);

const char* const kPointStyle = R"(
.sheet { display: grid; gap: 1rem; grid-template-columns: repeat(auto-fill, minmax(15rem, 1fr)); }
.sheet figure { margin: 0; break-inside: avoid; }
.sheet b { color: var(--ink); }
)";

// The cross leaves the point itself free. Beyond the image there is paper.
Image marked_point(const DecodedSource& pixels, const Box& point, std::int64_t reach) {
  constexpr std::int64_t kMiddle = kPointPicture / 2, kGap = 6, kArm = 22;
  const Box around = widened(point, reach), inside = common_part(around, extent_of(pixels));
  const auto scaled = [&](std::int64_t length) { return length * kPointPicture / around.width; };
  Canvas canvas(kPointPicture, kPointPicture, kPaper);
  canvas.paste(on_screen(mirrored_part(pixels, inside)), scaled(inside.x - around.x),
               scaled(inside.y - around.y), std::max<std::int64_t>(1, scaled(inside.width)),
               std::max<std::int64_t>(1, scaled(inside.height)));
  for (const auto& [half, colour] : {std::pair{2, Colour{0, 0, 0}}, {1, Colour{255, 230, 0}}}) {
    for (const std::int64_t start : {kMiddle - kGap - kArm + 1, kMiddle + kGap}) {
      canvas.rectangle(start, kMiddle - half, kArm, 2 * half + 1, colour);
      canvas.rectangle(kMiddle - half, start, 2 * half + 1, kArm, colour);
    }
  }
  return canvas.image().clone();
}

bool is_mapped_pixel(char number) {
  return static_cast<std::uint8_t>(number) != kUnlabelled;
}

}  // namespace

PixelsOfMap::PixelsOfMap(const LabelImage& map) : map_(map) {
  for (std::size_t tile = 0; tile < map.tiles(); ++tile)
    before_.push_back(before_.back() +
                      std::ranges::count_if(map.part(map.box_of(tile)).packed(), is_mapped_pixel));
}

Box PixelsOfMap::at(std::int64_t number) const {
  const auto tile = std::ranges::upper_bound(before_, number) - 1;
  const Box box = map_.box_of(static_cast<std::size_t>(tile - before_.begin()));
  std::int64_t place = number -= *tile;
  if (tile[1] - *tile < box.width * box.height) {
    const std::string pixels = map_.part(box).packed();
    place = std::ranges::find_if(pixels,
                                 [&](char one) { return is_mapped_pixel(one) && number-- == 0; }) -
            pixels.begin();
  }
  return {box.x + place % box.width, box.y + place / box.width, 1, 1};
}

DrawnPoint drawn_point(std::string image, const Footprint& place, const LabelImage& map,
                       const Box& pixel) {
  const auto in_file = [](std::int64_t at, double start, double step) {
    return static_cast<std::int64_t>(start + (static_cast<double>(at) + 0.5) * step);
  };
  return {std::move(image), in_file(pixel.x, place.x, place.pixel_width),
          in_file(pixel.y, place.y, place.pixel_height), *map.part(pixel).row(0)};
}

std::string picture_of_point(const DecodedSource& pixels, const Box& pixel, std::int64_t shrink,
                             std::size_t index) {
  return html_picture(marked_point(pixels, pixel, kPointReach * shrink),
                      "Point " + std::to_string(index + 1));
}

void write_point_sheet(const std::filesystem::path& table, const PointRecord& record,
                       const std::vector<std::string>& pictures, const std::string& then) {
  std::string body = "<div class=\"sheet\">\n";
  for (std::size_t i = 0; i < pictures.size(); ++i) {
    const DrawnPoint& point = record.points[i];
    body += "<figure>" + pictures[i] + "<figcaption><b>" + std::to_string(i + 1) + "</b>";
    if (!record.is_of_study())
      body += " " + html_text(point.image) + ", x " + std::to_string(point.x) + ", y " +
              std::to_string(point.y);
    body += "</figcaption></figure>\n";
  }
  const std::string header =
      "<h1>Point count</h1>\n<p>Write the class at the centre of each cross into <code>" +
      html_text(table.filename().string()) + "</code>: " + html_text(join(record.classes, ", ")) +
      ". Write " + kOtherClass + " for none of them, and " + kUnclearClass +
      " if you cannot tell. Go in order, and do not look at the maps.</p>\n<p>" + then + "</p>\n";
  write_file_atomic(page_of_table(table),
                    html_page("Point count", kPointStyle, header, body + "</div>\n"));
  write_file_atomic(record_of_table(table), json_text(to_json(record)) + "\n");
}

}  // namespace frag::trainer
