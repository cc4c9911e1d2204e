// SPDX-License-Identifier: Apache-2.0
//
// The connected regions of a map, with their sizes and shapes. docs/reference/studies.md has the
// definitions. Pure function.
#pragma once

#include <cstdint>
#include <vector>

#include "libfrag/image/label_image.h"

namespace frag {

// Pixels of one class that hold together by edges or corners. Lengths are in pixels.
struct ConnectedRegion {
  std::uint8_t number = 0;  // of its class
  std::int64_t area = 0;
  double x = 0, y = 0;  // its centroid; the first pixel's is at 0.5
  // Feret's diameter between the midpoints of pixels' edges, as in scikit-image, and between their
  // corners, as in ImageJ.
  double largest_diameter = 0, corner_diameter = 0;
  double aspect_ratio = 1, solidity = 1;
  bool touches_edge = false;  // of the image, or of its unlabelled pixels
  bool spans = false;  // it touches the edge, and is more than half as wide or high as the field
  // How many regions it stands for, since others of its size touch the edge; 0 if it does itself.
  double weight = 0;
};

struct MapRegions {
  std::vector<ConnectedRegion> regions;  // in the order of their last rows
  // Along lines one pixel apart, as a mean over all directions: the length within each class, and
  // the crossings of its boundary.
  PerLabel<double> lengths{}, crossings{};
};

// Without regions of fewer than `least_area` pixels. It holds only a few rows at a time.
MapRegions connected_regions(const LabelImage& map, double least_area);

}  // namespace frag
