// SPDX-License-Identifier: Apache-2.0
//
// Where the views and fragments of an image lie, for a size that only the running program knows.
// This repeats data/views.h, and the upright grids of libfrag/image/geometry/tiling.h.
#pragma once

#include "trainer/model/portable/levels.h"

namespace frag::trainer::portable {

struct Tiles {
  Term count;
  // One of them, as the network of its scale takes it.
  std::function<Planes(const Term& number)> at;
};

// From a tile of that extent to the input of `card`, which must outlive the result. `scale` is null
// for a network of fragments.
Resizing to_input(const ModelCard& card, const ViewScale* scale, const Extent& tile);

// `card` is that of the network that sees them.
Tiles views_of(const Planes& image, const ViewScale& scale, const ModelCard& card);
Tiles fragments_of(const Planes& image, const Recipe& recipe, const ModelCard& card);

// All views of a square whose edge is known, as one batch. OpenCV can run these steps.
Planes views_of_square(const Planes& image, std::int64_t edge, const ViewScale& scale,
                       const ModelCard& card);

}  // namespace frag::trainer::portable
