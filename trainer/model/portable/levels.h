// SPDX-License-Identifier: Apache-2.0
//
// What libfrag does to pixels before a network sees them, as steps of a program. Levels are floats
// that hold whole numbers, and are rounded wherever an Image would round them.
#pragma once

#include "trainer/model/portable/portable.h"
#include "trainer/model/portable/steps.h"

namespace frag::trainer::portable {

struct Planes {
  Term levels;            // [n, channels, height, width]
  std::int64_t channels;  // 0: as many as the image has, 1 or 3
  int bits;

  Planes with(Term others) const { return {std::move(others), channels, bits}; }
};

// As SourcePixels, for raw levels that are cropped already.
Planes as_source(const Term& raw, const PortableInput& input, const Recipe& recipe,
                 const ModelCard& card);

// The map of a tile, [1, classes, tile, tile], but NaN if the raw levels have another scale.
Term unless_misread(const Term& map, std::int64_t classes, const Term& raw,
                    const PortableInput& input);

// As in_samples() and padded_to_square(); the latter takes one image.
Planes in_samples_of(const ModelCard& card, const Planes& planes);
Planes in_channels_of(const ModelCard& card, const Planes& planes);
Planes on_square(const Planes& planes);
Term normalised_for(const ModelCard& card, const Planes& planes);

// The size of the planes that a resizing takes.
struct Extent {
  Term height, width;
  std::int64_t edge = 0;  // of both, if it does not depend on the image

  static Extent of_square(Steps& steps, std::int64_t edge) {
    return {steps.tensor_of(edge), steps.tensor_of(edge), edge};
  }
};

// Making one writes the steps that all planes of that extent share.
using Resizing = std::function<Planes(const Planes&)>;
// As resize_area() and resize_bicubic().
Resizing area_resizing(const Extent& from, PixelSize to);
Resizing bicubic_resizing(const Extent& from, std::int64_t to);

}  // namespace frag::trainer::portable
