// SPDX-License-Identifier: Apache-2.0
//
// Assigns positions of a sample to lanes: lanes with weights w_0, w_1, ... that sum to W take
// positions so that lane i has n w_i / W of the first n positions, rounded up or down.
//
// The j-th position of a lane (from 0) falls into the positions [floor(j W / w), ceil((j + 1) W /
// w)). Each position goes to the lane whose window is open and ends first, the lower number on a
// tie, so that lanes with equal weights alternate in order. Pure arithmetic; immutable after lay(),
// and thread-safe from then on.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

namespace frag {

struct LanePlace {
  std::uint32_t lane = 0;
  std::uint64_t number = 0;  // number of earlier positions of the lane
};

class LaneOrder {
 public:
  LaneOrder() = default;
  // Every weight is at least 1. A common factor of all weights changes nothing.
  explicit LaneOrder(std::vector<std::uint64_t> weights);

  // The largest number of positions that a lane of `size` fragments can serve: floor(size W / w).
  std::uint64_t limit(std::size_t lane, std::uint64_t size) const;
  // The smallest number of fragments in a lane that can serve `positions` positions: ceil(positions
  // w / W).
  std::uint64_t needed(std::size_t lane, std::uint64_t positions) const;

  // Prepares at() for positions below `length`. O(min(W, length)) time and memory.
  void lay(std::uint64_t length);
  LanePlace at(std::uint64_t position) const;
  // Number of positions per lane within the length.
  std::vector<std::uint64_t> counts() const;

 private:
  std::vector<std::uint64_t> weights_;
  std::uint64_t sum_ = 0;  // W
  std::uint64_t length_ = 0;
  std::vector<LanePlace> period_;  // the first W positions, or all if there are fewer
};

}  // namespace frag
