// SPDX-License-Identifier: Apache-2.0
//
// What any classifier of pixels makes of one tile of a LabelImage. A value.
#pragma once

#include <cstddef>
#include <vector>

#include "libfrag/image/image.h"
#include "trainer/model/pixels/pixel_familiarity.h"

namespace frag::trainer {

struct MappedTile {
  std::size_t number = 0;
  Image classes{};                       // grey
  std::vector<float> probabilities{};    // [classes, pixels]
  std::vector<DescribedBlock> blocks{};  // only if they are wanted
  std::vector<double> feature_sums{};    // over its pixels; the same
  Image depths{};                        // grey, up to kFullDepth; only from a network of objects
};

}  // namespace frag::trainer
