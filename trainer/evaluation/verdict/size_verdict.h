// SPDX-License-Identifier: Apache-2.0
//
// Whether maps give the numbers and sizes of regions that their masks give. Good area fractions do
// not imply that. Values and pure functions.
#pragma once

#include <array>
#include <optional>
#include <string>

#include "libfrag/base/json.h"
#include "trainer/evaluation/metrics/region_sizes.h"

namespace frag::trainer {

// For one class.
struct SizeVerdict {
  std::size_t regions = 0;  // whole ones in the masks
  double indented = 0;      // as in RegionSizes, in the masks
  bool clustered = false;   // the labels tell objects apart, and many of these seem to touch
  // In the order of kSizeMeasures, and in pixels. Absent if there was nothing to measure.
  std::array<std::optional<double>, kSizeMeasures.size()> labelled{}, mapped{};

  // "good", "off", "doubtful" (it agrees, but objects seem to touch) or "untested".
  std::string grade(std::size_t measure) const;
  // As "+4 %"; for one that is tested.
  std::string deviation(std::size_t measure) const;
};

SizeVerdict judge_sizes(const RegionSizes& labelled, const RegionSizes& mapped, bool of_objects);

Json to_json(const SizeVerdict& verdict);
// Untested for null. Errc::bad_input begins with `what`.
SizeVerdict size_verdict_from_json(const Json& json, const std::string& what);

}  // namespace frag::trainer
