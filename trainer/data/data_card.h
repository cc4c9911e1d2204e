// SPDX-License-Identifier: Apache-2.0
//
// What the card of a new network says about its data.
#pragma once

#include <string>

#include "trainer/data/fragment_set.h"

namespace frag::trainer {

// Input, mean and deviation are those of `sample`, which was read from the catalogue.
ModelCard card_of_data(const std::string& model, const Catalog& catalog, const FragmentSet& sample);

// With small upright fragments that cover each image, whatever it shows.
Recipe with_tiles_for_pixels(const Recipe& recipe);

}  // namespace frag::trainer
