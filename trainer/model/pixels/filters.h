// SPDX-License-Identifier: Apache-2.0
//
// Filters at 1 to 32 pixels, which do not depend on the direction (docs/reference/pixels.md). A
// pixel's features do not depend on the box that it is asked in. Thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

#include "libfrag/dataset/source_cache.h"
#include "libfrag/image/geometry/box.h"
#include "trainer/prediction/planes.h"

namespace frag::trainer {

struct FilterBank {
  std::int64_t channels = 1;  // images are converted to these
  double deviation = 1;       // of the levels in training, in the unit of ModelCard

  static constexpr std::size_t kBrightnesses = 6;

  // Responses, brightnesses, and the colours if there are any. The last two are in deviations.
  std::size_t features() const;
  // Each is sign(x) log(1 + |x|) of a number that grows with the contrast.
  std::size_t responses() const;

  // `box` lies in the image, and `planes` is [features, its pixels]. Errc::bad_input if the image's
  // channels cannot be converted.
  void apply(const PixelWindow& pixels, const Box& box, std::span<float> planes) const;
};

}  // namespace frag::trainer
