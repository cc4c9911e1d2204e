// SPDX-License-Identifier: Apache-2.0
//
// Small images for pages. Pure functions.
#pragma once

#include <array>
#include <cstdint>

#include "libfrag/image/image.h"

namespace frag::trainer {

// `image` as 8-bit RGB, reduced until no edge is longer than `most` pixels.
Image thumbnail(const Image& image, std::int64_t most);

// With a red line along a box: left, top, right and bottom, as shares of the edges from 0 to 1.
Image outlined(Image rgb, const std::array<double, 4>& box);

}  // namespace frag::trainer
