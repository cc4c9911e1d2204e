// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/output/maps_in_memory.h"

#include <algorithm>
#include <cmath>
#include <functional>
#include <limits>
#include <utility>
#include <vector>

#include "libfrag/base/text.h"
#include "libfrag/image/encode.h"
#include "trainer/data/settings/class_colours.h"
#include "trainer/prediction/output/class_map.h"
#include "trainer/prediction/output/thumbnail.h"

namespace frag::trainer {
namespace {

// For each column or row of a map, that of the prepared image under its centre. They ascend, and
// may lie outside it.
using Axis = std::vector<std::int64_t>;

Axis axis_of(std::int64_t count, double origin, double step) {
  Axis places(static_cast<std::size_t>(count));
  for (std::size_t i = 0; i < places.size(); ++i)
    places[i] =
        static_cast<std::int64_t>(std::floor((static_cast<double>(i) + 0.5 - origin) / step));
  return places;
}

struct MapGrid {
  Axis columns, rows;

  // Calls visit(place in the map, x, y) for all pixels of the map that lie on this box of the
  // image.
  template <class Visit>
  void for_each_in(const Box& box, const Visit& visit) const {
    const auto index = [](const Axis& axis, std::int64_t place) {
      return static_cast<std::size_t>(std::ranges::lower_bound(axis, place) - axis.begin());
    };
    const std::size_t left = index(columns, box.x), right = index(columns, box.x + box.width);
    const std::size_t bottom = index(rows, box.y + box.height);
    for (std::size_t y = index(rows, box.y); y < bottom; ++y) {
      for (std::size_t x = left; x < right; ++x) visit(y * columns.size() + x, columns[x], rows[y]);
    }
  }
};

MapGrid grid_of_page(const Picture& picture) {
  if (picture.page_width == 0 || !picture.footprint)
    return {axis_of(picture.tiling.width(), 0, 1), axis_of(picture.tiling.height(), 0, 1)};
  const Footprint& place = *picture.footprint;
  return {axis_of(picture.page_width, place.x, place.pixel_width),
          axis_of(picture.page_height, place.y, place.pixel_height)};
}

bool begins_upright(const Picture& picture) {
  return picture.angles[picture.tiling.locate(picture.tiles.front()).angle] == Angle();
}

// Passes each upright tile's own part, and its number among the fragments. A part that begins
// within a pixel gets both pixels at its ends, so that neighbours leave no gap.
void for_each_part(const Picture& picture,
                   const std::function<void(const Box&, std::size_t)>& visit) {
  const auto span_of = [](std::int64_t from, std::int64_t length, std::int64_t edge) {
    const std::int64_t start = from + edge * kSubpixel / 2;
    const std::int64_t first = std::max<std::int64_t>(0, start / kSubpixel);
    return std::pair(first, std::min(length + (start % kSubpixel == 0 ? 0 : 2), edge - first));
  };
  for (std::size_t i = 0; i < picture.tiles.size(); ++i) {
    const TileAddress tile = picture.tiling.locate(picture.tiles[i]);
    if (picture.angles[tile.angle] != Angle()) return;
    const TileFrame own = own_part(picture, tile);
    const auto [x, width] = span_of(own.x, own.width, picture.tiling.width());
    const auto [y, height] = span_of(own.y, own.height, picture.tiling.height());
    visit({x, y, width, height}, i);
  }
}

MapGrid begin_maps(Prediction& to, const Picture& picture, std::size_t planes) {
  MapGrid grid = grid_of_page(picture);
  to.width = std::ssize(grid.columns);
  to.height = std::ssize(grid.rows);
  to.map.assign(grid.columns.size() * grid.rows.size(), -1);
  to.probability_map.assign(to.map.size() * planes, std::numeric_limits<float>::quiet_NaN());
  return grid;
}

Image overview_for_page(const Picture& picture) {
  constexpr std::int64_t kEdge = 256;
  const DecodedSource& pixels = *picture.pixels;
  return pixels.whole ? thumbnail(*pixels.whole, kEdge)
                      : thumbnail(overview_of_slide(picture, kEdge), kEdge);
}

}  // namespace

std::string obstacle_to_maps(const Picture& picture, std::size_t planes) {
  const std::int64_t pixels = std::max(picture.page_width * picture.page_height,
                                       picture.tiling.width() * picture.tiling.height());
  if (pixels > kMostMapPixels || pixels * static_cast<std::int64_t>(planes) > 4 * kMostMapPixels) {
    return "it is too large for a map in memory, which has at most " +
           format_count(kMostMapPixels) +
           " pixels and four times as many probabilities; write its map into a folder";
  }
  return begins_upright(picture) ? "" : "it has no map in memory, which needs fragments at angle 0";
}

void add_maps(Prediction& to, const Picture& picture, const PicturePrediction& tiles,
              bool with_probabilities) {
  const std::size_t planes = with_probabilities ? tiles.mean.size() : 0;
  const MapGrid grid = begin_maps(to, picture, planes);
  for_each_part(picture, [&](const Box& box, std::size_t tile) {
    grid.for_each_in(box, [&](std::size_t place, std::int64_t /*x*/, std::int64_t /*y*/) {
      to.map[place] = static_cast<std::int32_t>(tiles.called[tile]);
      for (std::size_t c = 0; c < planes; ++c)
        to.probability_map[place * planes + c] = tiles.probabilities[tile * planes + c];
    });
  });
}

void add_maps(Prediction& to, const Picture& picture, const PixelMap& pixels,
              bool with_probabilities) {
  const std::size_t planes = with_probabilities ? pixels.pixels.size() : 0;
  const Box all{0, 0, pixels.labels.width(), pixels.labels.height()};
  const Image labels = pixels.labels.part(all);
  const MapGrid grid = begin_maps(to, picture, planes);
  if (pixels.objects) {
    const std::vector<std::uint32_t> numbers = pixels.objects->numbers_in(all);
    to.object_map.resize(to.map.size());
    grid.for_each_in(all, [&](std::size_t place, std::int64_t x, std::int64_t y) {
      to.object_map[place] = static_cast<std::int32_t>(numbers[y * all.width + x]);
    });
  }
  grid.for_each_in(all, [&](std::size_t place, std::int64_t x, std::int64_t y) {
    if (labels.row(y)[x] == kUnlabelled) return;
    to.map[place] = labels.row(y)[x];
    const auto own = static_cast<std::size_t>(y * all.width + x);
    for (std::size_t c = 0; c < planes; ++c)
      to.probability_map[place * planes + c] = pixels.probabilities[own * planes + c];
  });
}

std::string thumbnail_of(const Picture& picture) {
  return encode_png(overview_for_page(picture));
}

std::string thumbnail_of(const Picture& picture, const PicturePrediction& tiles,
                         const ModelCard& card) {
  constexpr std::uint8_t kNoClass = 255;
  if (tiles.mean.size() >= kNoClass) return thumbnail_of(picture);
  const Image seen = overview_for_page(picture);
  const auto axis = [](std::int64_t count, std::int64_t edge) {
    return axis_of(count, 0, static_cast<double>(count) / static_cast<double>(edge));
  };
  const MapGrid grid{axis(seen.width(), picture.tiling.width()),
                     axis(seen.height(), picture.tiling.height())};
  std::string numbers(grid.columns.size() * grid.rows.size(), static_cast<char>(kNoClass));
  for_each_part(picture, [&](const Box& box, std::size_t tile) {
    grid.for_each_in(box, [&](std::size_t place, std::int64_t /*x*/, std::int64_t /*y*/) {
      numbers[place] = static_cast<char>(tiles.called[tile]);
    });
  });
  return encode_png(with_classes(seen, Image::from_packed(numbers, seen.width(), seen.height(), 1),
                                 class_colours(card)));
}

std::string thumbnail_of(const Picture& picture, const PixelMap& pixels, const ModelCard& card) {
  const Image seen = overview_for_page(picture);
  if (pixels.objects)
    return encode_png(with_outlines(seen, outlines_of(*pixels.objects, seen.width(), seen.height()),
                                    class_colours(card)));
  return encode_png(
      with_classes(seen, pixels.labels.resized(seen.width(), seen.height()), class_colours(card)));
}

}  // namespace frag::trainer
