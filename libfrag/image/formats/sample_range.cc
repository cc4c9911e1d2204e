// SPDX-License-Identifier: Apache-2.0
#include "libfrag/image/formats/sample_range.h"

#include <algorithm>
#include <cmath>

namespace frag {

std::uint16_t SampleRange::level(double value) const {
  if (std::isnan(value) || value <= low) return 0;
  if (value >= high) return 65535;
  return static_cast<std::uint16_t>(std::lround((value - low) / (high - low) * 65535));
}

// An odd step does not stay in one column of a tile.
RangeFinder::RangeFinder(double count) : step_(static_cast<std::uint64_t>(count / 65536) | 1) {}

void RangeFinder::add(double value) {
  if (std::isnan(value) || std::abs(value) >= 1e38) return;
  least_ = std::min(least_, value);
  greatest_ = std::max(greatest_, value);
  if (skip_ == 0) {
    some_.push_back(value);
    skip_ = step_;
  }
  --skip_;
}

SampleRange RangeFinder::finish() {
  if (some_.empty()) return {};
  std::sort(some_.begin(), some_.end());
  const std::size_t tail = some_.size() / 1000;
  const double low = some_[tail], high = some_[some_.size() - 1 - tail];
  if (low == high) return {least_, greatest_};
  const double margin = 8 * (high - low);
  return {std::max(least_, low - margin), std::min(greatest_, high + margin)};
}

}  // namespace frag
