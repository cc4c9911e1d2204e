// SPDX-License-Identifier: Apache-2.0
//
// Cuts a page of an image file as the training images of a network were cut, at their pixel size.
// Thread-safe, and pure except for reading the file.
#pragma once

#include <cstdint>

#include "libfrag/labels/labels.h"
#include "trainer/prediction/input/picture.h"

namespace frag::trainer {

// Describes an image cut by `recipe`, for compare_input(). `pixel_size` is in µm; 0: unknown.
InputFacts facts_of_image(const Recipe& recipe, double pixel_size);

// Prepares a page as in training, and lays out its fragments. `entry` gives the name, the box, and
// a pixel size for a page that states none. An image smaller than a fragment becomes one as a
// whole. Throws Errc::bad_input with the reason if the page gives no fragment.
Picture cut_page(const ImageFile& file, LabelledFile entry, std::uint32_t page, Recipe recipe,
                 const PictureRules& rules);

}  // namespace frag::trainer
