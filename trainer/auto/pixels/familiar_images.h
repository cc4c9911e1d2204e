// SPDX-License-Identifier: Apache-2.0
//
// Teaches either model of pixels what its training images look like, and some ways in which they
// do not.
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
  BlocksBySource blocks;  // of these windows
  std::size_t features = 0;
  std::int64_t block = 0;  // these two as in PixelFamiliarity
  std::vector<float> looks;
  // The blocks of an image of at most one tile, on any thread.
  std::function<std::vector<DescribedBlock>(const DecodedSource&)> describe;
  std::uint64_t changed_windows = 0;  // that show each change; only their mean is needed
  bool minds_gamma = true;            // false if the model has learned to ignore it
  std::uint64_t seed = 1;
};

// Absent as fit_pixel_familiarity() says.
std::optional<PixelFamiliarity> learn_familiarity(const FamiliarImages& known);

}  // namespace frag::trainer
