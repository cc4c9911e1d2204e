// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/pixels/network_tiles.h"

#include <opencv2/imgproc.hpp>

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>
#include <vector>

#include "libfrag/dataset/fragment_shape.h"
#include "libfrag/image/label_image.h"
#include "libfrag/image/resize.h"
#include "trainer/data/fragment_set.h"
#include "trainer/model/pixels/planes.h"
#include "trainer/nn/models/unet_shape.h"

namespace frag::trainer {
namespace {

// The margin then adds a quarter to the work, and a thread needs about 300 MiB.
constexpr std::int64_t kEdgeOfRegion = 1024;

// The cells of `step` pixels that `box` touches.
Box cells_under(const Box& box, std::int64_t step) {
  const std::int64_t x = box.x / step, y = box.y / step;
  return {x, y, (box.x + box.width - 1) / step + 1 - x, (box.y + box.height - 1) / step + 1 - y};
}

Box pixels_of_cells(const Box& cells, std::int64_t step) {
  return {cells.x * step, cells.y * step, cells.width * step, cells.height * step};
}

Box box_around(const Box& one, const Box& other) {
  const std::int64_t x = std::min(one.x, other.x), y = std::min(one.y, other.y);
  return {x, y, std::max(one.x + one.width, other.x + other.width) - x,
          std::max(one.y + one.height, other.y + other.height) - y};
}

cv::Rect rectangle_within(const Box& inner, const Box& outer) {
  return {static_cast<int>(inner.x - outer.x), static_cast<int>(inner.y - outer.y),
          static_cast<int>(inner.width), static_cast<int>(inner.height)};
}

// The network's answers for a box of the image and its margin.
class MappedRegion {
 public:
  MappedRegion(Network& network, const DecodedSource& pixels, const Box& box,
               const TilesWanted& wanted)
      : wanted_(wanted), shrink_(network.card().shrink), image_(extent_of(pixels)) {
    const std::int64_t stride = models::kUnetStride * shrink_;
    known_ = pixels_of_cells(
        cells_under(common_part(widened(box, wanted.margin * shrink_), image_), stride), stride);
    Image seen = in_samples(mirrored_part(pixels, known_), network.input());
    if (shrink_ > 1) seen = resize_area(seen, known_.width / shrink_, known_.height / shrink_);
    answers_ = network.map_pixels(seen, wanted.views);
  }

  MappedTile tile(std::size_t number, const Box& box) const {
    MappedTile made{.number = number, .probabilities = probabilities_in(box)};
    made.classes = most_probable_classes(made.probabilities, box);
    const std::int64_t cell = models::kUnetCell * shrink_;
    const Box known = cells_under(known_, cell), own = cells_under(box, cell);
    if (wanted_.block > 0) {
      const Image classes = resize_labels(made.classes, own.width, own.height);
      made.blocks = describe_blocks(models::kUnetFeatures, answers_.features, known, own,
                                    cells_under(image_, cell),
                                    std::max<std::int64_t>(1, wanted_.block / cell), &classes);
    }
    if (!wanted_.features) return made;
    made.feature_sums = sums_of_planes(answers_.features, known, own);
    for (double& sum : made.feature_sums)
      sum *=
          static_cast<double>(box.width * box.height) / static_cast<double>(own.width * own.height);
    return made;
  }

 private:
  std::vector<float> probabilities_in(const Box& box) const {
    const Box known = cells_under(known_, shrink_);
    const Box around = common_part(widened(cells_under(box, shrink_), 1), known);
    const auto size = static_cast<std::size_t>(known.width * known.height);
    const auto pixels = static_cast<std::size_t>(box.width * box.height);
    std::vector<float> planes(answers_.probabilities.size() / size * pixels);
    for (std::size_t c = 0; c * pixels < planes.size(); ++c) {
      const cv::Mat all(
          static_cast<int>(known.height), static_cast<int>(known.width), CV_32F,
          const_cast<float*>(&answers_.probabilities[c * size]));  // NOLINT: only read
      cv::Mat part = all(rectangle_within(around, known));
      if (shrink_ > 1) cv::resize(part.clone(), part, part.size() * static_cast<int>(shrink_));
      const cv::Mat to(static_cast<int>(box.height), static_cast<int>(box.width), CV_32F,
                       &planes[c * pixels]);
      part(rectangle_within(box, pixels_of_cells(around, shrink_))).copyTo(to);
    }
    return planes;
  }

  const TilesWanted& wanted_;
  const std::int64_t shrink_;
  const Box image_;
  Box known_;  // whole cells of the stride, which may extend beyond the image
  PixelAnswers answers_;
};

}  // namespace

std::size_t tiles_per_region(const ModelCard& card) {
  constexpr std::int64_t kMostTiles = 16;  // what is read at once must fit the memory too
  return static_cast<std::size_t>(
      std::min(kMostTiles, kEdgeOfRegion * card.shrink / LabelImage::kTile));
}

void map_tiles(Network& network, const DecodedSource& pixels, std::span<const std::size_t> tiles,
               const TilesWanted& wanted, const std::function<void(MappedTile&)>& visit) {
  const LabelImage grid(extent_of(pixels).width, extent_of(pixels).height);
  const std::size_t edge = tiles_per_region(network.card()), per_row = grid.tiles_per_row();
  std::map<std::pair<std::size_t, std::size_t>, std::vector<std::size_t>> regions;
  for (const std::size_t tile : tiles)
    regions[{tile / per_row / edge, tile % per_row / edge}].push_back(tile);
  side_by_side(regions.size(), [&](std::size_t i) {
    const std::vector<std::size_t>& own =
        std::next(regions.begin(), static_cast<std::ptrdiff_t>(i))->second;
    Box all = grid.box_of(own.front());
    for (const std::size_t tile : own) all = box_around(all, grid.box_of(tile));
    const MappedRegion region(network, pixels, all, wanted);
    for (const std::size_t tile : own) {
      MappedTile made = region.tile(tile, grid.box_of(tile));
      visit(made);
    }
  });
}

}  // namespace frag::trainer
