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

// In pixels. Smaller regions are mostly noise, and have no shape.
inline constexpr double kLeastRegionArea = 10;

// Of RegionSizes::indented(). As pairs of objects, that share would lower the number by a tenth.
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
inline constexpr std::size_t kInterceptMeasure = 5;  // the only one that needs no regions

// Of a circle with that area.
double equivalent_diameter(double area);

class RegionSizes {
 public:
  RegionSizes() = default;
  // Of the class with that number, in a `field` of that many pixels. A pixel is `unit` long.
  RegionSizes(const MapRegions& map, std::size_t number, double field, double unit = 1);
  void add(const RegionSizes& more);

  // Those that do not touch the edge.
  std::size_t regions() const { return whole_.size(); }
  std::size_t regions_at_edge() const { return at_edge_; }
  // Whether most of the class is a matrix or a network, which has no sizes within these images.
  bool is_continuous() const { return 2 * spanning_area_ > area_; }
  // The share of its area in indented regions. Objects that touch make such, but so do lobed ones.
  double indented() const { return area_ > 0 ? indented_area_ / area_ : 0; }
  // In the order of kSizeMeasures; NaN if there is nothing to measure. A region whose weight
  // exceeds `heaviest` counts once.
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
