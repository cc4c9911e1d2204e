// SPDX-License-Identifier: Apache-2.0
//
// Maps even tiles, such as those of empty glass, from samples (docs/scientists/slides.md).
#pragma once

#include <vector>

#include "trainer/data/part_result.h"
#include "trainer/model/pixels/box_maps.h"

namespace frag::trainer {

// Maps uniform tiles from samples, removes them from `tiles`, and returns their result, whose head
// counts their pixels as "passed". `input` is read_input() of all tiles. Threads as map_boxes().
ComputedPart skip_uniform_tiles(PixelClassifier& classifier, const MapInput& input,
                                const PixelsWanted& wanted, std::vector<BoxToMap>& tiles);

}  // namespace frag::trainer
