// SPDX-License-Identifier: Apache-2.0
#include "libfrag/report/on_screen.h"

#include <vector>

#include "libfrag/image/contrast.h"
#include "libfrag/image/convert.h"

namespace frag {

Image on_screen(const Image& image) {
  return on_screen(image, image);
}

Image on_screen(const Image& part, const Image& whole) {
  if (part.bits() == 8) return to_rgb(part);
  if (part.channels() > 1) {  // each dye has its own brightness
    std::vector<Image> dyes;
    for (int dye = 0; dye < part.channels(); ++dye)
      dyes.push_back(channel_of(on_screen(channel_of(part, dye), channel_of(whole, dye)), 0));
    return to_rgb(join_channels(dyes));
  }
  Histogram histogram(whole.bits());
  histogram.add(whole);
  Image stretched = part.clone();
  stretch_levels(stretched, histogram.percentile(1'000), histogram.percentile(999'000));
  return to_rgb(stretched);
}

}  // namespace frag
