// SPDX-License-Identifier: Apache-2.0
//
// Rotation-invariant filters at scales of 1 to 32 pixels (docs/reference/pixels.md). A pixel's
// features do not depend on the box that they are computed for. Thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>

#include "libfrag/dataset/source_cache.h"
#include "libfrag/image/geometry/box.h"
#include "trainer/prediction/planes.h"

namespace frag::trainer {

struct FilterBank {
  std::int64_t channels = 1;  // images are converted to this many channels
  double deviation = 1;       // of the levels in training, in the unit of ModelCard

  static constexpr std::size_t kBrightnesses = 6;

  // Counts a pixel's features: responses, then brightnesses and any colours, both in deviations.
  std::size_t features() const;
  // Counts the leading features that are sign(x) log(1 + |x|) of an x that grows with the contrast.
  std::size_t responses() const;

  // Writes the features of `box`, which lies in the image, to `planes`: [features, pixels].
  // Errc::bad_input if the image's channels cannot be converted.
  void apply(const PixelWindow& pixels, const Box& box, std::span<float> planes) const;
};

}  // namespace frag::trainer
