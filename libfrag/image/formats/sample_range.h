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

  // Maps `value` linearly to 0 at `low` and 65535 at `high`, rounded and clipped. NaN gives 0.
  std::uint16_t level(double value) const;
};

// Finds the range of an image's samples, from minimum to maximum. So that a hot pixel leaves levels
// for the rest, it extends beyond the percentiles 0.1 and 99.9 by at most 8 times the span between
// them. NaN and magnitudes from 1e38 on mark missing data and are ignored.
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
