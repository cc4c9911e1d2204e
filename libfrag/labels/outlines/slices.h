// SPDX-License-Identifier: Apache-2.0
//
// Where the pages of a stack lie in depth and time, as viewers count them. Thread-safe.
#pragma once

#include <cstdint>
#include <filesystem>
#include <vector>

#include "libfrag/labels/outlines/annotations.h"

namespace frag {

struct StackSlice {
  std::int64_t series = 0;  // an OME-TIFF may hold several images, each with its slices
  std::int64_t z = 0;
  std::int64_t t = 0;
  std::int64_t channels = 1;  // planes of the file per slice
  std::int64_t number = 0;    // the index of this slice in its series
  bool one_axis = true;       // its series extends in depth or in time, not in both

  // Whether an annotation on `plane` lies on this slice. A single axis counts as both depth and
  // time, since viewers disagree.
  bool has(const AnnotationPlane& plane) const;
};

// Returns the position of each of the `pages` of the image at `path`, from its OME or ImageJ
// description. Without one, the pages lie along a single axis.
std::vector<StackSlice> slices_of_stack(const std::filesystem::path& path, std::uint32_t pages);

}  // namespace frag
