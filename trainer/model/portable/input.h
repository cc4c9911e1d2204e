// SPDX-License-Identifier: Apache-2.0
//
// Decides which images a portable graph takes.
#pragma once

#include "trainer/model/classifier.h"
#include "trainer/model/portable/request.h"

namespace frag::trainer::portable {

// Chooses a graph's channels, bits, pixel size and crop, and logs what it had to assume. `tile` is
// the edge of a map, or 0 for a graph that classifies an image. The caller sets the margin.
PortableInput input_for(const ModelCard& card, const Recipe& recipe, const PortableRequest& request,
                        std::int64_t tile = 0);

}  // namespace frag::trainer::portable
