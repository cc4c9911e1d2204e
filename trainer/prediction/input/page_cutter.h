// SPDX-License-Identifier: Apache-2.0
//
// Cuts a page of an image file as the training images of a network were cut, at their pixel size.
//
// Pure except for reading the file; any thread.
#pragma once

#include <cstdint>

#include "libfrag/labels/labels.h"
#include "trainer/prediction/input/picture.h"

namespace frag::trainer {

// The facts of one image with that pixel size in micrometres (0: unknown), cut by `recipe`.
InputFacts facts_of_image(const Recipe& recipe, double pixel_size);

// `entry` gives the name, the box, and a pixel size for a page that states none. An image smaller
// than a fragment becomes one as a whole. Throws Errc::bad_input with the reason if the page gives
// no fragment.
Picture cut_page(const ImageFile& file, LabelledFile entry, std::uint32_t page, Recipe recipe,
                 const PictureRules& rules);

}  // namespace frag::trainer
