// SPDX-License-Identifier: Apache-2.0
//
// Images of one object on a plain ground, such as a cell or plankton: that ground can stand in for
// what lies beyond their edges. Pure functions; thread-safe.
#pragma once

#include "libfrag/image/geometry/angle.h"
#include "libfrag/image/image.h"

namespace frag {

// The image in the middle of a square of its longer edge; an odd pixel goes right or below. Each
// channel of the rest has the ground's level: the lower median of the outermost pixels.
Image padded_to_square(const Image& image);

// Rotated about its centre, in the same size. The ground fills the corners.
Image turned_on_ground(const Image& image, const Angle& angle);

// Whether most of the outermost pixels have nearly the ground's level, compared with the object.
bool has_plain_ground(const Image& image);

}  // namespace frag
