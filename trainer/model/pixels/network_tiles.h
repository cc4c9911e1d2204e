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

// In pixels of the network's input. `tests/results/pixels.py margins` measures the seams.
inline constexpr std::int64_t kMarginOfNetwork = 64;

struct TilesWanted {
  int views = 1;           // as in Network::map_pixels()
  std::int64_t block = 0;  // as in PixelFamiliarity; 0: no blocks are described
};

// Whole cells of the stride around the box and its margin, which is a multiple of the stride.
Box box_for_network(const ModelCard& card, const Box& box, const Box& image,
                    std::int64_t margin = kMarginOfNetwork);
MapInput input_of_network(const ModelCard& card, const DecodedSource& pixels, const Box& box);

// The network's answers for such an input.
class MappedRegion {
 public:
  MappedRegion(Network& network, const MapInput& input, int views);

  // For a box within it; `block` as above.
  MappedTile tile(const Box& box, std::int64_t block, bool with_features) const;

 private:
  std::vector<float> planes_in(const std::vector<float>& answers, const Box& box) const;

  const std::int64_t shrink_;
  const Box image_, known_;
  const PixelAnswers answers_;
};

// Squares of this many tiles per edge are computed together.
std::size_t tiles_per_region(const ModelCard& card);

// The network is packed. `tiles` are numbers in a LabelImage of the image's size. It calls `visit`
// on any thread, and uses all of them unless side_by_side() calls it.
void map_tiles(Network& network, const DecodedSource& pixels, std::span<const std::size_t> tiles,
               const TilesWanted& wanted, const std::function<void(MappedTile&)>& visit);

}  // namespace frag::trainer
