// SPDX-License-Identifier: Apache-2.0
//
// The number and the sizes of the regions of one class, in any number of maps
// (docs/reference/studies.md). A value.
#pragma once

#include <array>
#include <cmath>
#include <cstdint>
#include <vector>

namespace frag {
struct MapRegions;
}

namespace frag::trainer {

// The fewest pixels of a region that is measured. Smaller ones are mostly noise, and have no shape.
inline constexpr double kLeastRegionArea = 10;

// Above this RegionSizes::indented(), objects seem to touch: as pairs, a tenth would go uncounted.
inline constexpr double kMostIndented = 0.2;

struct SizeMeasure {
  const char *key, *words;
  int dimension;  // the power of length in its unit
};
inline constexpr std::array<SizeMeasure, 6> kSizeMeasures{{{"number", "number per area", -2},
                                                           {"d10", "D10", 1},
                                                           {"d50", "D50", 1},
                                                           {"d90", "D90", 1},
                                                           {"aspect_ratio", "aspect ratio", 0},
                                                           {"intercept", "mean chord length", 1}}};
inline constexpr std::size_t kNumberMeasure = 0, kMedianMeasure = 2;
inline constexpr std::size_t kInterceptMeasure = 5;  // the only measure that needs no whole regions

// The diameter of a circle with this `area`.
double equivalent_diameter(double area);

class RegionSizes {
 public:
  RegionSizes() = default;
  // Collects the regions of class `number` in a map of `field` pixels. A pixel is `unit` long.
  RegionSizes(const MapRegions& map, std::size_t number, double field, double unit = 1);
  void add(const RegionSizes& more);

  // The number of regions that do not touch the image's edge.
  std::size_t regions() const { return whole_.size(); }
  std::size_t regions_at_edge() const { return at_edge_; }
  // Whether most of the class is a matrix or a network, which has no sizes within these images.
  bool is_continuous() const { return 2 * spanning_area_ > area_; }
  // The share of the class's area in concave regions, which are touching objects or lobed ones.
  double indented() const { return area_ > 0 ? indented_area_ / area_ : 0; }
  // The values of kSizeMeasures; NaN if there is nothing to measure. Regions are weighted to make
  // up for those that the edge cuts, but one whose weight exceeds `heaviest` counts once.
  std::array<double, kSizeMeasures.size()> measures(double heaviest = HUGE_VAL) const;

 private:
  struct Whole {
    float diameter;
    double weight, aspect_ratio;
  };
  std::vector<Whole> whole_;
  std::size_t at_edge_ = 0;
  double field_ = 0, length_ = 0, crossings_ = 0;
  double area_ = 0, spanning_area_ = 0, indented_area_ = 0;
};

}  // namespace frag::trainer
