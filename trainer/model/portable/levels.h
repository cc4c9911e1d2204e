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

// Prepares cropped raw levels as SourcePixels does: the recipe's channels, bits, size and contrast.
Planes as_source(const Term& raw, const PortableInput& input, const Recipe& recipe,
                 const ModelCard& card);

// Returns `map`, [1, classes, tile, tile], or NaNs if `raw` looks normalised or exceeds its bits.
Term unless_misread(const Term& map, std::int64_t classes, const Term& raw,
                    const PortableInput& input);

// Converts the planes to the card's bits and channels, as in_samples() does for an Image.
Planes in_samples_of(const ModelCard& card, const Planes& planes);
Planes in_channels_of(const ModelCard& card, const Planes& planes);
// Pads one image to a square, as padded_to_square() does.
Planes on_square(const Planes& planes);
Term normalised_for(const ModelCard& card, const Planes& planes);

// The height and width of the planes that a Resizing takes.
struct Extent {
  Term height, width;
  std::int64_t edge = 0;  // a square's edge if it is known at export; otherwise 0

  static Extent of_square(Steps& steps, std::int64_t edge) {
    return {steps.tensor_of(edge), steps.tensor_of(edge), edge};
  }
};

// A function that resizes planes of one extent. Creating it writes the steps that all calls share.
using Resizing = std::function<Planes(const Planes&)>;
// These return the equivalents of resize_area() and resize_bicubic() for a program.
Resizing area_resizing(const Extent& from, PixelSize to);
Resizing bicubic_resizing(const Extent& from, std::int64_t to);

}  // namespace frag::trainer::portable
