// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/part.h"

#include <algorithm>

namespace frag {

Image part_of(const Image& whole, const Box& box) {
  Image part(box.width, box.height, whole.channels(), whole.bits());
  const std::int64_t bytes = whole.pixel_bytes();
  for (std::int64_t y = 0; y < box.height; ++y)
    std::copy_n(whole.row(box.y + y) + box.x * bytes, box.width * bytes, part.row(y));
  return part;
}

}  // namespace frag
