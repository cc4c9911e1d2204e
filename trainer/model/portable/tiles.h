// SPDX-License-Identifier: Apache-2.0
//
// Where the views and fragments of an image lie, for a size that only the running program knows.
// This repeats data/views.h, and the upright grids of libfrag/image/geometry/tiling.h.
#pragma once

#include "trainer/model/portable/levels.h"

namespace frag::trainer::portable {

struct Tiles {
  Term count;
  // Writes the steps that cut out tile `number` and convert it to the input of its network.
  std::function<Planes(const Term& number)> at;
};

// Returns the conversion of a tile to the size, channels and bits that the network of `card` takes.
// `card` must outlive the result. `scale` is null for a network of fragments.
Resizing to_input(const ModelCard& card, const ViewScale* scale, const Extent& tile);

// These return an image's views or fragments, as inputs for the network that has `card`.
Tiles views_of(const Planes& image, const ViewScale& scale, const ModelCard& card);
Tiles fragments_of(const Planes& image, const Recipe& recipe, const ModelCard& card);

// Returns all views of a square of a known edge as one batch, by steps that OpenCV can run.
Planes views_of_square(const Planes& image, std::int64_t edge, const ViewScale& scale,
                       const ModelCard& card);

}  // namespace frag::trainer::portable
