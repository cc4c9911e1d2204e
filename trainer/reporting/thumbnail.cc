// SPDX-License-Identifier: Apache-2.0
#include "trainer/reporting/thumbnail.h"

#include <algorithm>

#include "libfrag/image/resize.h"
#include "libfrag/pages/on_screen.h"

namespace frag::trainer {

Image thumbnail(const Image& image, std::int64_t most) {
  const Image rgb = on_screen(image);
  const std::int64_t edge = std::max(rgb.width(), rgb.height());
  if (edge <= most) return rgb.clone();
  return resize_area(rgb, std::max<std::int64_t>(1, rgb.width() * most / edge),
                     std::max<std::int64_t>(1, rgb.height() * most / edge));
}

}  // namespace frag::trainer
