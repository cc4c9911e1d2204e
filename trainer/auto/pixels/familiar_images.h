// SPDX-License-Identifier: Apache-2.0
//
// Fits the out-of-distribution check of a pixel classifier or U-Net: what its training images look
// like, and how they look after a wrong magnification, gamma, colour order or inversion.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "trainer/auto/pixels/windows.h"
#include "trainer/model/pixels/pixel_familiarity.h"

namespace frag::trainer {

using BlocksBySource = std::map<std::uint32_t, std::vector<DescribedBlock>>;

struct FamiliarImages {
  const LabelledImages& images;
  const std::vector<Window>& windows;
  BlocksBySource blocks;     // the features of the blocks (small squares) of `windows`
  std::size_t features = 0;  // how many features describe a place in an image
  std::int64_t block = 0;    // the default edge of a block, in pixels
  std::vector<float> looks;  // ClassLooks::table() of the training images
  // Computes the blocks of an image no larger than one tile. It is called from several threads.
  std::function<std::vector<DescribedBlock>(const DecodedSource&)> describe;
  std::uint64_t changed_windows = 0;  // how many windows each change is tried on, for their mean
  bool minds_gamma = true;            // false: skip changes of gamma, which the model ignores
  std::uint64_t seed = 1;
};

// Fits the check for unfamiliar images. Absent if too few blocks can be held out, or all are equal.
std::optional<PixelFamiliarity> learn_familiarity(const FamiliarImages& known);

}  // namespace frag::trainer
