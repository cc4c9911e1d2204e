// SPDX-License-Identifier: Apache-2.0
//
// What decides the time of `fragtrain auto`, apart from its encoder. Values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

namespace frag::trainer {

struct ImageSize {
  std::int64_t width = 0, height = 0;
};

struct Workload {
  std::vector<ImageSize> images;
  std::size_t classes = 2;
  bool searches_groups = true;
  bool measures_twice = false;    // cross-validates by the detected groups, and again by image
  bool may_tune = false;          // a trial of the cheapest view may decide to fine-tune
  bool measures_similar = false;  // also tests with similar images held out together
  std::optional<std::size_t> groups = {};  // their number, if groups are what is classified
};

}  // namespace frag::trainer
