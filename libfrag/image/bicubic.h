// SPDX-License-Identifier: Apache-2.0
//
// Enlarges images as most pretrained networks saw them. Pure; thread-safe.
#pragma once

#include <cstdint>

#include "libfrag/image/image.h"

namespace frag {

// Edges that shrink are averaged as by resize_area(). Those that grow are then interpolated by
// Catmull-Rom splines, as Pillow's BICUBIC does; OpenCV's INTER_CUBIC has another kernel.
Image resize_bicubic(const Image& image, std::int64_t width, std::int64_t height);

}  // namespace frag
