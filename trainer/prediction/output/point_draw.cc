// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/output/point_draw.h"

#include <algorithm>
#include <numeric>
#include <utility>

#include "libfrag/base/file.h"
#include "libfrag/base/option_names.h"
#include "libfrag/base/shell_word.h"
#include "libfrag/base/text.h"
#include "libfrag/dataset/image_places.h"
#include "libfrag/report/html.h"
#include "trainer/evaluation/point_count/point_table.h"
#include "trainer/prediction/output/point_sheet.h"
#include "trainer/prediction/planes.h"

namespace frag::trainer {

PointDraw::PointDraw(std::filesystem::path table, std::vector<std::string> classes,
                     std::int64_t shrink, std::size_t count, std::uint64_t seed,
                     std::vector<std::string> left_out)
    : table_(std::move(table)),
      shrink_(shrink),
      record_{.classes = std::move(classes),
              .seed = seed,
              .points = std::vector<DrawnPoint>(count),
              .left_out = std::move(left_out)},
      pictures_(count),
      random_(seed) {
  if (lower_extension(table_.string()) != ".csv")
    throw Error(Errc::usage, "<points> writes CSV; give a name such as points.csv"_spelled);
  for (const std::filesystem::path& file :
       {table_, record_of_table(table_), page_of_table(table_)}) {
    if (std::filesystem::exists(file))
      throw Error(
          Errc::usage,
          file.string() + " exists, and a count may need it; give <points> a new name"_spelled);
  }
  require_writable(table_);
}

// A point moves to the new image with that image's share of all pixels so far.
void PointDraw::add(const Picture& picture, const PixelMap& map) {
  const Footprint footprint = picture.footprint.value_or(Footprint());
  areas_.add(map.pixels, footprint.micrometres_per_pixel);
  const std::int64_t width = map.labels.width();
  const auto own = static_cast<std::int64_t>(std::reduce(map.pixels.begin(), map.pixels.end()));
  std::optional<PixelsOfMap> region;
  if (picture.region) region.emplace(map.labels);
  for (std::size_t i = 0; i < pictures_.size(); ++i) {
    const auto pixel = static_cast<std::int64_t>(random_.below(areas_.all_pixels()));
    if (pixel >= own) continue;
    const Box point = region ? region->at(pixel) : Box{pixel % width, pixel / width, 1, 1};
    record_.points[i] = drawn_point(picture.name, footprint, map.labels, point);
    pictures_[i] = picture_of_point(*picture.pixels, point, shrink_, i);
  }
}

void PointDraw::write() {
  record_.images = areas_.images();
  record_.shares = areas_.shares_of_pixels();
  record_.square_micrometres = areas_.square_micrometres();
  record_place(PlaceKind::pictures, page_of_table(table_));
  write_point_sheet(table_, record_, pictures_,
                    "Then run <code>frag count " +
                        html_text(shell_word(table_.filename().string())) + "</code>.");
  write_file_atomic(table_, point_table(record_));
}

}  // namespace frag::trainer
