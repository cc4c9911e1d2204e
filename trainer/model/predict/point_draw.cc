// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/predict/point_draw.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "libfrag/base/file.h"
#include "libfrag/base/shell_word.h"
#include "libfrag/base/text.h"
#include "libfrag/report/html.h"
#include "libfrag/report/on_screen.h"
#include "trainer/evaluation/point_count/point_table.h"
#include "trainer/model/pixels/planes.h"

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

// The pixel with that number among those of a region, which count tile by tile.
class PixelsOfRegion {
 public:
  explicit PixelsOfRegion(const LabelImage& region) : region_(region) {
    for (std::size_t tile = 0; tile < region.tiles(); ++tile)
      before_.push_back(before_.back() +
                        std::ranges::count(region.part(region.box_of(tile)).packed(), 0));
  }

  Box at(std::int64_t number) const {
    const auto tile = std::ranges::upper_bound(before_, number) - 1;
    const Box box = region_.box_of(static_cast<std::size_t>(tile - before_.begin()));
    const std::string pixels = region_.part(box).packed();
    number -= *tile;
    const std::int64_t place =
        std::ranges::find_if(pixels, [&](char one) { return one == 0 && number-- == 0; }) -
        pixels.begin();
    return {box.x + place % box.width, box.y + place / box.width, 1, 1};
  }

 private:
  const LabelImage& region_;
  std::vector<std::int64_t> before_{0};  // by tile
};

std::int64_t in_file(std::int64_t at, double start, double pixel) {
  return static_cast<std::int64_t>(start + (static_cast<double>(at) + 0.5) * pixel);
}

}  // namespace

PointDraw::PointDraw(std::filesystem::path table, const PixelClassifier& classifier,
                     std::size_t count, std::uint64_t seed, std::vector<std::string> left_out)
    : table_(std::move(table)),
      reach_(kPointReach * (classifier.patches
                                ? classifier.patches->factor
                                : std::max<std::int64_t>(1, classifier.card.shrink))),
      record_{.classes = classifier.card.classes,
              .seed = seed,
              .points = std::vector<DrawnPoint>(count),
              .left_out = std::move(left_out)},
      pictures_(count),
      random_(seed) {
  if (lower_extension(table_.string()) != ".csv")
    throw Error(Errc::usage, "--points writes CSV; give a name such as points.csv");
  for (const std::filesystem::path& file :
       {table_, record_of_table(table_), page_of_table(table_)}) {
    if (std::filesystem::exists(file))
      throw Error(Errc::usage,
                  file.string() + " exists, and a count may need it; give --points a new name");
  }
  require_writable(table_);
}

// A point moves to the new image with that image's share of all pixels so far.
void PointDraw::add(const Picture& picture, const PixelMap& map) {
  const Footprint footprint = picture.footprint.value_or(Footprint());
  areas_.add(map.pixels, footprint.micrometres_per_pixel);
  const std::int64_t width = map.labels.width();
  const auto own = static_cast<std::int64_t>(std::reduce(map.pixels.begin(), map.pixels.end()));
  std::optional<PixelsOfRegion> region;
  if (picture.region) region.emplace(*picture.region);
  for (std::size_t i = 0; i < pictures_.size(); ++i) {
    const auto pixel = static_cast<std::int64_t>(random_.below(areas_.all_pixels()));
    if (pixel >= own) continue;
    const Box point = region ? region->at(pixel) : Box{pixel % width, pixel / width, 1, 1};
    record_.points[i] = {picture.name, in_file(point.x, footprint.x, footprint.pixel_width),
                         in_file(point.y, footprint.y, footprint.pixel_height),
                         *map.labels.part(point).row(0)};
    pictures_[i] = html_picture(marked_point(*picture.pixels, point, reach_),
                                "Point " + std::to_string(i + 1));
  }
}

void PointDraw::write() {
  record_.images = areas_.images();
  record_.shares = areas_.shares_of_pixels();
  record_.square_micrometres = areas_.square_micrometres();
  const std::string name = table_.filename().string();
  std::string body = "<div class=\"sheet\">\n";
  for (std::size_t i = 0; i < pictures_.size(); ++i) {
    const DrawnPoint& point = record_.points[i];
    body += "<figure>" + pictures_[i] + "<figcaption><b>" + std::to_string(i + 1) + "</b> " +
            html_text(point.image) + ", x " + std::to_string(point.x) + ", y " +
            std::to_string(point.y) + "</figcaption></figure>\n";
  }
  const std::string header =
      "<h1>Point count</h1>\n<p>Write the class at the centre of each cross into <code>" +
      html_text(name) + "</code>: " + html_text(join(record_.classes, ", ")) + ". Write " +
      kOtherClass + " for none of them, and " + kUnclearClass +
      " if you cannot tell. Go in order, and do not look at the maps.</p>\n<p>Then run <code>"
      "fragtrain count " +
      html_text(shell_word(name)) + "</code>.</p>\n";
  write_file_atomic(page_of_table(table_),
                    html_page("Point count", kPointStyle, header, body + "</div>\n"));
  write_file_atomic(record_of_table(table_), json_text(to_json(record_)) + "\n");
  write_file_atomic(table_, point_table(record_));
}

}  // namespace frag::trainer
