// SPDX-License-Identifier: Apache-2.0
//
// The sizes and shapes of the objects of a map, or of its connected regions.
// docs/reference/objects.md has the definitions. Pure functions.
#pragma once

#include <cstdint>
#include <vector>

#include "libfrag/image/objects/object_map.h"

namespace frag {

// The size and shape of one object. Lengths are in pixels.
struct ConnectedRegion {
  std::uint8_t number = 0;  // its class number
  std::int64_t area = 0;
  double x = 0, y = 0;  // its centroid; the centre of the first pixel is (0.5, 0.5)
  // Feret's diameter between the midpoints of pixels' edges, as in scikit-image, and between their
  // corners, as in ImageJ.
  double largest_diameter = 0, corner_diameter = 0;
  double aspect_ratio = 1;
  // The area divided by that of the convex hull. For `solidity`, the hull goes around the midpoints
  // of the pixels' edges, as in scikit-image. For `convexity` it goes around their centres, so that
  // even a small disc has 1. Results of 0.7.0 call the second their solidity.
  double solidity = 1, convexity = 1;
  bool touches_edge = false;  // it touches the image's edge or unlabelled pixels
  bool spans = false;  // it touches the edge, and is more than half as wide or high as the field
  // Its weight in counts, to make up for regions of its size that the edge cuts; 0 if it is cut.
  double weight = 0;
  std::uint32_t object = 0;  // its number in the ObjectMap
};

struct MapRegions {
  std::vector<ConnectedRegion> regions;  // in the order of the objects
  // Per class: the length of test lines within the class, and how often they cross its boundary.
  // The lines are one pixel apart, and both figures are means over all directions.
  PerLabel<double> lengths{}, crossings{};
};

// Measures each object. `map` has the pixels' classes; its unlabelled pixels are outside the field.
MapRegions measure_shapes(const ObjectMap& objects, const LabelImage& map);

// The 8-connected regions of each class in `map` that have at least `least_area` pixels.
ObjectMap regions_of(const LabelImage& map, double least_area = 1);
// Measures the 8-connected regions of each class in `map` that have at least `least_area` pixels.
MapRegions connected_regions(const LabelImage& map, double least_area);

}  // namespace frag
