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

// The number and sizes of one class's regions in the predicted maps, next to those in the masks.
struct SizeVerdict {
  std::size_t regions = 0;  // the number of whole regions in the masks
  double indented = 0;      // the share of the class's labelled area in concave regions, 0 to 1
  bool clustered = false;   // the labels tell objects apart, and many objects seem to touch
  // The kSizeMeasures of masks and maps, with lengths in pixels. Absent if nothing was measured.
  std::array<std::optional<double>, kSizeMeasures.size()> labelled{}, mapped{};

  // Grades one of kSizeMeasures: "good", "off", "doubtful" (but objects seem to touch), "untested".
  std::string grade(std::size_t measure) const;
  // How far the maps differ from the masks in a tested `measure`, as "+4 %" or "not found".
  std::string deviation(std::size_t measure) const;
};

SizeVerdict judge_sizes(const RegionSizes& labelled, const RegionSizes& mapped, bool of_objects);

Json to_json(const SizeVerdict& verdict);
// Reads what to_json() wrote; null gives an untested verdict. Errc::bad_input begins with `what`.
SizeVerdict size_verdict_from_json(const Json& json, const std::string& what);

}  // namespace frag::trainer
