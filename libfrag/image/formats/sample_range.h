// SPDX-License-Identifier: Apache-2.0
//
// Maps samples without a fixed white (floating-point, signed, 32 and 64 bits) to 16 bits. Private
// to libfrag/image.
#pragma once

#include <cstdint>
#include <limits>
#include <vector>

namespace frag {

struct SampleRange {
  double low = 0, high = 0;

  // Linear from 0 at `low` to 65535 at `high`, rounded and clipped. NaN is 0.
  std::uint16_t level(double value) const;
};

// Finds the range of all samples of an image: from the least to the greatest, but at most 8 times
// the span between the percentiles 0.1 and 99.9 beyond these, so that a hot pixel leaves levels
// for the rest. NaN and magnitudes from 1e38 on mark missing data and do not count.
class RangeFinder {
 public:
  // `count`: how many samples will be added. Percentiles come from about 65,536 of them.
  explicit RangeFinder(double count);

  void add(double value);
  SampleRange finish();

 private:
  std::uint64_t step_;
  std::uint64_t skip_ = 0;
  double least_ = std::numeric_limits<double>::max();
  double greatest_ = std::numeric_limits<double>::lowest();
  std::vector<double> some_;
};

}  // namespace frag
