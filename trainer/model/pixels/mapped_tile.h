// SPDX-License-Identifier: Apache-2.0
//
// The result of any classifier of pixels for one tile of a LabelImage.
#pragma once

#include <cstddef>
#include <vector>

#include "libfrag/image/image.h"
#include "trainer/model/pixels/pixel_familiarity.h"

namespace frag::trainer {

struct MappedTile {
  std::size_t number = 0;
  Image classes{};                       // a grey image of class numbers
  std::vector<float> probabilities{};    // [classes, pixels]
  std::vector<DescribedBlock> blocks{};  // for PixelFamiliarity; only on request
  std::vector<double> feature_sums{};    // each feature's sum over the tile; only on request
  Image depths{};                        // grey, up to kFullDepth; only from a network of objects
};

}  // namespace frag::trainer
