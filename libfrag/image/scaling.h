// SPDX-License-Identifier: Apache-2.0
//
// Resizes an image of any size, region by region. A pixel is the mean of the area that it covers,
// or of one source pixel's area if that is larger, which is bilinear interpolation. Uses integers
// only, so every region and every machine gives the same pixels. Immutable; any thread.
#pragma once

#include <cstdint>
#include <functional>

#include "libfrag/image/geometry/box.h"
#include "libfrag/image/image.h"

namespace frag {

struct AreaScaling {
  // The sizes of the source and of the scaled image in pixels, each from 1 to 2^24.
  std::int64_t source_width = 1, source_height = 1;
  std::int64_t width = 1, height = 1;

  // region() returns the pixels of `box` in the scaled image. `read` supplies a box of the source;
  // with `in_blocks`, it is asked for at most about 16 million pixels at once.
  using Read = std::function<Image(const Box& box)>;
  Image region(const Box& box, const Read& read, bool in_blocks) const;
};

}  // namespace frag
