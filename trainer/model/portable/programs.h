// SPDX-License-Identifier: Apache-2.0
//
// The steps of each kind of classifier, from raw levels of [1, channels, height, width] to outputs.
#pragma once

#include "trainer/model/classifier.h"
#include "trainer/model/pixels/pixel_classifier.h"
#include "trainer/model/portable/request.h"
#include "trainer/model/portable/steps.h"

namespace frag::trainer::portable {

// Writes Predictor's steps for one image. Returns probabilities, [1, classes], then `unfamiliar`
// and `check`, each [1, 1] and -1 if the classifier cannot tell.
std::vector<Term> classify_image(const Classifier& classifier, const Recipe& recipe,
                                 const PortableInput& input, const Term& raw);

// Returns the edge of the squares that classify_tiles() classifies; 0 for a model of whole images.
std::int64_t edge_of_mapped_tiles(const ModelCard& card);
// Classifies upright squares side by side, and returns their probabilities as a map, [1, classes,
// tile, tile]. A classifier trained on ready-made tiles takes one square, with all its views.
Term classify_tiles(const Classifier& classifier, const Recipe& recipe, const PortableInput& input,
                    const Term& raw);

// Writes the steps of map_pixels() for a tile whose edge is a multiple of 16. Returns the
// probabilities, [1, classes, tile, tile], and for objects also the depths, [1, 1, tile, tile].
std::vector<Term> classify_pixels(const PixelClassifier& classifier, const PortableInput& input,
                                  const Term& raw);

}  // namespace frag::trainer::portable
