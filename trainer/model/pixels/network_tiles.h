// SPDX-License-Identifier: Apache-2.0
//
// Applies a network of pixels to an image of any size. Neighbouring tiles are computed together,
// with a margin and on the grid of the network's stride, so their map is that of the whole image.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>

#include "libfrag/dataset/source_cache.h"
#include "trainer/model/pixels/mapped_tile.h"
#include "trainer/nn/network.h"
#include "trainer/prediction/planes.h"

namespace frag::trainer {

// The context that a network gets around a box, in pixels of its input. `tests/results/pixels.py
// margins` measures the seams.
inline constexpr std::int64_t kMarginOfNetwork = 64;

struct TilesWanted {
  int views = 1;           // 1, 2 (mirrored) or 8 (also turned) views of a tile are averaged
  std::int64_t block = 0;  // edge of the blocks to describe for PixelFamiliarity; 0: none
};

// Widens `box` by `margin` input pixels (a multiple of the stride), then to the stride's grid.
Box box_for_network(const ModelCard& card, const Box& box, const Box& image,
                    std::int64_t margin = kMarginOfNetwork);
MapInput input_of_network(const ModelCard& card, const DecodedSource& pixels, const Box& box);

// Runs a network of pixels once on a MapInput, and holds its outputs to cut tiles from.
class MappedRegion {
 public:
  MappedRegion(Network& network, const MapInput& input, int views);

  // Returns the map of `box`, which lies in the input, with blocks of the edge `block` (0: none).
  MappedTile tile(const Box& box, std::int64_t block, bool with_features) const;

 private:
  std::vector<float> planes_in(const std::vector<float>& answers, const Box& box) const;

  const std::int64_t shrink_;
  const Box image_, known_;
  const PixelAnswers answers_;
};

// Returns the edge, in tiles, of the squares that the network computes in one pass.
std::size_t tiles_per_region(const ModelCard& card);

// Maps `tiles`, numbered as in a LabelImage of the image's size, with the packed network. Calls
// `visit` on any thread, and uses all threads unless side_by_side() calls it.
void map_tiles(Network& network, const DecodedSource& pixels, std::span<const std::size_t> tiles,
               const TilesWanted& wanted, const std::function<void(MappedTile&)>& visit);

}  // namespace frag::trainer
