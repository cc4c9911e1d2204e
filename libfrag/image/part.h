// SPDX-License-Identifier: Apache-2.0
//
// Crops an image. Pure function.
#pragma once

#include "libfrag/image/geometry/box.h"
#include "libfrag/image/image.h"

namespace frag {

// A copy of the pixels in `box`, which must lie inside `whole`.
Image part_of(const Image& whole, const Box& box);

}  // namespace frag
