// SPDX-License-Identifier: Apache-2.0
//
// Small images for HTML pages. Pure functions.
#pragma once

#include <array>
#include <cstdint>

#include "libfrag/image/image.h"

namespace frag::trainer {

// `image` as 8-bit RGB, reduced until no edge is longer than `most` pixels.
Image thumbnail(const Image& image, std::int64_t most);

// Draws a red frame on `rgb`. `box` is left, top, right and bottom, from 0 to 1 along each edge.
Image outlined(Image rgb, const std::array<double, 4>& box);

}  // namespace frag::trainer
