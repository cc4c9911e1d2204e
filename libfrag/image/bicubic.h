// SPDX-License-Identifier: Apache-2.0
//
// Bicubic resizing, which most pretrained networks were trained with. Pure; thread-safe.
#pragma once

#include <cstdint>

#include "libfrag/image/image.h"

namespace frag {

// Resizes `image`. An axis that shrinks is averaged as by resize_area(). One that grows is then
// interpolated by Catmull-Rom splines, as by Pillow's BICUBIC; OpenCV's INTER_CUBIC differs.
Image resize_bicubic(const Image& image, std::int64_t width, std::int64_t height);

}  // namespace frag
