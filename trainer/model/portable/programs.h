// SPDX-License-Identifier: Apache-2.0
//
// What each kind of classifier computes from raw levels, [1, channels, height, width].
#pragma once

#include "trainer/model/classifier.h"
#include "trainer/model/pixels/pixel_classifier.h"
#include "trainer/model/portable/request.h"
#include "trainer/model/portable/steps.h"

namespace frag::trainer::portable {

// As Predictor: probabilities [1, classes], then `unfamiliar` and `check`, each [1, 1] and -1 if
// the classifier cannot tell.
std::vector<Term> classify_image(const Classifier& classifier, const Recipe& recipe,
                                 const PortableInput& input, const Term& raw);

// The edge of the tiles that a map of this classifier shows; 0 if it sees only whole images.
std::int64_t edge_of_mapped_tiles(const ModelCard& card);
// [1, classes, tile, tile]: the probabilities of such tiles, upright and side by side. A classifier
// that has learned from ready-made tiles takes one of them, with all its views.
Term classify_tiles(const Classifier& classifier, const Recipe& recipe, const PortableInput& input,
                    const Term& raw);

// The same with the probabilities of map_pixels(). The tile is a multiple of 16. A network of
// objects then gives its depths, [1, 1, tile, tile].
std::vector<Term> classify_pixels(const PixelClassifier& classifier, const PortableInput& input,
                                  const Term& raw);

}  // namespace frag::trainer::portable
