// SPDX-License-Identifier: Apache-2.0
#include "trainer/prediction/output/thumbnail.h"

#include <algorithm>

#include "libfrag/image/resize.h"
#include "libfrag/report/on_screen.h"

namespace frag::trainer {

Image thumbnail(const Image& image, std::int64_t most) {
  const Image rgb = on_screen(image);
  const std::int64_t edge = std::max(rgb.width(), rgb.height());
  if (edge <= most) return rgb.clone();
  return resize_area(rgb, std::max<std::int64_t>(1, rgb.width() * most / edge),
                     std::max<std::int64_t>(1, rgb.height() * most / edge));
}

Image outlined(Image rgb, const std::array<double, 4>& box) {
  constexpr std::array<std::uint8_t, 3> kLineColour{255, 0, 0};
  const auto pixel_at = [](double share, std::int64_t edge) {
    return static_cast<std::int64_t>(share * static_cast<double>(edge - 1));
  };
  const std::int64_t left = pixel_at(box[0], rgb.width()), top = pixel_at(box[1], rgb.height());
  const std::int64_t right = pixel_at(box[2], rgb.width()), bottom = pixel_at(box[3], rgb.height());
  for (std::int64_t y = top; y <= bottom; ++y) {
    for (std::int64_t x = left; x <= right; ++x) {
      if (std::min({x - left, y - top, right - x, bottom - y}) < 2)
        std::ranges::copy(kLineColour, rgb.row(y) + 3 * x);
    }
  }
  return rgb;
}

}  // namespace frag::trainer
