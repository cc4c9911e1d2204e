// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/pixels/network_tiles.h"

#include <opencv2/imgproc.hpp>

#include <algorithm>
#include <iterator>
#include <map>
#include <utility>
#include <vector>

#include "libfrag/dataset/fragment_shape.h"
#include "libfrag/image/mat.h"
#include "libfrag/image/objects/watershed.h"
#include "libfrag/image/resize.h"
#include "trainer/data/fragment_set.h"
#include "trainer/nn/models/unet_shape.h"
#include "trainer/prediction/planes.h"

namespace frag::trainer {
namespace {

// The margin then adds a quarter to the work, and a thread needs about 300 MiB.
constexpr std::int64_t kEdgeOfRegion = 1024;

cv::Rect rectangle_within(const Box& inner, const Box& outer) {
  return {static_cast<int>(inner.x - outer.x), static_cast<int>(inner.y - outer.y),
          static_cast<int>(inner.width), static_cast<int>(inner.height)};
}

}  // namespace

Box box_for_network(const ModelCard& card, const Box& box, const Box& image, std::int64_t margin) {
  const std::int64_t stride = models::kUnetStride * card.shrink;
  return pixels_of_cells(
      cells_under(common_part(widened(box, margin * card.shrink), image), stride), stride);
}

MapInput input_of_network(const ModelCard& card, const DecodedSource& pixels, const Box& box) {
  const Box image = extent_of(pixels), known = box_for_network(card, box, image);
  Image seen = in_samples(mirrored_part(pixels, known), shape_of(card));
  if (card.shrink > 1)
    seen = resize_area(seen, known.width / card.shrink, known.height / card.shrink);
  return {std::move(seen), known, image};
}

MappedRegion::MappedRegion(Network& network, const MapInput& input, int views)
    : shrink_(network.card().shrink),
      image_(input.image),
      known_(input.known),
      answers_(network.map_pixels(input.pixels, views)) {}

MappedTile MappedRegion::tile(const Box& box, std::int64_t block, bool with_features) const {
  MappedTile made{.probabilities = planes_in(answers_.probabilities, box)};
  made.classes = most_probable_classes(made.probabilities, box);
  if (std::vector<float> depths = planes_in(answers_.depths, box); !depths.empty()) {
    made.depths = Image(box.width, box.height, 1);
    cv::Mat(depths)
        .reshape(1, static_cast<int>(box.height))
        .convertTo(as_mat(made.depths), CV_8U, kFullDepth);
  }
  const std::int64_t cell = models::kUnetCell * shrink_;
  const Box known = cells_under(known_, cell), own = cells_under(box, cell);
  if (block > 0) {
    const Image classes = resize_labels(made.classes, own.width, own.height);
    made.blocks = describe_blocks(models::kUnetFeatures, answers_.features, known, own,
                                  cells_under(image_, cell),
                                  std::max<std::int64_t>(1, block / cell), &classes);
  }
  if (!with_features) return made;
  made.feature_sums = sums_of_planes(answers_.features, known, own);
  for (double& sum : made.feature_sums)
    sum *=
        static_cast<double>(box.width * box.height) / static_cast<double>(own.width * own.height);
  return made;
}

std::vector<float> MappedRegion::planes_in(const std::vector<float>& answers,
                                           const Box& box) const {
  const Box known = cells_under(known_, shrink_);
  const Box around = common_part(widened(cells_under(box, shrink_), 1), known);
  const auto size = static_cast<std::size_t>(known.width * known.height);
  const auto pixels = static_cast<std::size_t>(box.width * box.height);
  std::vector<float> planes(answers.size() / size * pixels);
  for (std::size_t c = 0; c * pixels < planes.size(); ++c) {
    const cv::Mat all(static_cast<int>(known.height), static_cast<int>(known.width), CV_32F,
                      const_cast<float*>(&answers[c * size]));  // NOLINT: only read
    cv::Mat part = all(rectangle_within(around, known));
    if (shrink_ > 1) cv::resize(part.clone(), part, part.size() * static_cast<int>(shrink_));
    const cv::Mat to(static_cast<int>(box.height), static_cast<int>(box.width), CV_32F,
                     &planes[c * pixels]);
    part(rectangle_within(box, pixels_of_cells(around, shrink_))).copyTo(to);
  }
  return planes;
}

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
    const MappedRegion region(network, input_of_network(network.card(), pixels, all), wanted.views);
    for (const std::size_t tile : own) {
      MappedTile made = region.tile(grid.box_of(tile), wanted.block, false);
      made.number = tile;
      visit(made);
    }
  });
}

}  // namespace frag::trainer
