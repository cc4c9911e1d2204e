// SPDX-License-Identifier: Apache-2.0
//
// Images as people can see them. Pure functions; thread-safe.
#pragma once

#include "libfrag/image/image.h"

namespace frag {

// Converts to 8-bit RGB. The levels of 16-bit images often fill a small part of their range, and
// would look black: they are stretched to it, without the darkest and the brightest 0.1 %.
Image on_screen(const Image& image);

// The same for a part of an image, with the range of `whole`: the image at any size.
Image on_screen(const Image& part, const Image& whole);

}  // namespace frag
