// SPDX-License-Identifier: Apache-2.0
//
// Maps even tiles, such as those of empty glass, from samples (docs/scientists/slides.md).
#pragma once

#include <vector>

#include "trainer/data/part_result.h"
#include "trainer/model/pixels/box_maps.h"

namespace frag::trainer {

// Removes the tiles that it passes over, and returns their result, whose head counts their pixels
// as "passed". `input` is from read_input() for all of them. Threads as map_boxes().
ComputedPart pass_over_even(PixelClassifier& classifier, const MapInput& input,
                            const PixelsWanted& wanted, std::vector<BoxToMap>& tiles);

}  // namespace frag::trainer
