// SPDX-License-Identifier: Apache-2.0
//
// Contrast corrections for a whole source image: 8-bit grey or RGB, or 16-bit grey. Stretching and
// equalising are equal on every machine; CLAHE is OpenCV's. Pure functions; thread-safe.
#pragma once

#include <cstdint>
#include <vector>

#include "libfrag/image/image.h"

namespace frag {

// Counts how often each level occurs, over all channels. Large sources can be added in bands.
class Histogram {
 public:
  explicit Histogram(int bits) : counts_(std::size_t{1} << bits, 0) {}
  // `band` must have `bits` bits per sample.
  void add(const Image& band);
  // The lowest level that at least `millionths` (0 to 1,000,000) of the samples do not exceed.
  std::uint16_t percentile(std::int64_t millionths) const;

 private:
  friend void equalise(Image& image);
  std::uint64_t total() const;
  std::vector<std::uint64_t> counts_;
};

// Replaces each sample v by (v - low) * max / (high - low), rounded to nearest and clamped to
// [0, max]; max is 255 or 65,535. Does nothing if high <= low.
void stretch_levels(Image& image, std::uint16_t low, std::uint16_t high);

// The absolute difference of each sample from that of the next pixel in its row. The image is at
// least two pixels wide.
Image steps_in_rows(const Image& image);

// Flattens the histogram: replaces each sample v by (C(v) - C(least)) * max / (total - C(least)),
// rounded to nearest, where C(v) is the number of samples <= v. RGB channels share one table, which
// preserves the order of their values.
void equalise(Image& image);

// Contrast-limited adaptive histogram equalisation with clip limit 2 and 8x8 tiles. For RGB it
// applies to the lightness (Lab).
void clahe(Image& image);

}  // namespace frag
