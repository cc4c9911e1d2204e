// SPDX-License-Identifier: Apache-2.0
//
// Pads and rotates images of one object on a plain background ("ground"), such as a cell or
// plankton. The background stands in for what lies beyond the edges. Pure functions; thread-safe.
#pragma once

#include "libfrag/image/geometry/angle.h"
#include "libfrag/image/image.h"

namespace frag {

// Centres the image in a square of its longer edge; an odd pixel of padding goes right or below.
// The padding has the background's level: in each channel, the lower median of the border pixels.
Image padded_to_square(const Image& image);

// Rotates the image about its centre and keeps its size. The background's level fills the corners.
Image turned_on_ground(const Image& image, const Angle& angle);

// Whether 75 % of the border pixels are near their median, within 5 % of each channel's contrast.
bool has_plain_ground(const Image& image);

}  // namespace frag
