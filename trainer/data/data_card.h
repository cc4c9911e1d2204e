// SPDX-License-Identifier: Apache-2.0
//
// Derives a new network's model card from its dataset, and the recipe for pixel classification.
#pragma once

#include <string>

#include "trainer/data/fragment_set.h"

namespace frag::trainer {

// A card for a new `model`, with the input shape and pixel statistics of `sample` from `catalog`.
ModelCard card_of_data(const std::string& model, const Catalog& catalog, const FragmentSet& sample);

// `recipe` changed to cut upright fragments of kLattice px that cover each image, even if blank.
Recipe with_tiles_for_pixels(const Recipe& recipe);

}  // namespace frag::trainer
