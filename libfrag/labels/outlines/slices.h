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
  std::int64_t number = 0;    // among the slices of its series
  bool one_axis = true;       // its series extends in depth or in time, not in both

  // Viewers disagree on whether a single axis is depth or time, so both count for it.
  bool has(const AnnotationPlane& plane) const;
};

// One for each of the `pages` of the image at `path`: from the description of an OME-TIFF or of
// ImageJ, otherwise along one axis.
std::vector<StackSlice> slices_of_stack(const std::filesystem::path& path, std::uint32_t pages);

}  // namespace frag
