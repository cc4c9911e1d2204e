// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/metrics/region_sizes.h"

#include <algorithm>
#include <cmath>
#include <numbers>

#include "libfrag/image/connected_regions.h"

namespace frag::trainer {

double equivalent_diameter(double area) {
  return 2 * std::sqrt(area / std::numbers::pi);
}

// The lines of finer pixels lie closer together, so each counts for less.
RegionSizes::RegionSizes(const MapRegions& map, std::size_t number, double field, double unit)
    : field_(field * unit * unit),
      length_(map.lengths.at(number) * unit * unit),
      crossings_(map.crossings.at(number) * unit) {
  constexpr double kIndented = 0.9;  // two equal discs that touch have a solidity of 0.88
  for (const ConnectedRegion& one : map.regions) {
    if (one.number != number) continue;
    const double area = static_cast<double>(one.area) * unit * unit;
    area_ += area;
    if (one.spans) spanning_area_ += area;
    if (one.solidity < kIndented) indented_area_ += area;
    if (one.touches_edge) continue;
    diameters_.emplace_back(equivalent_diameter(area), one.weight);
    number_ += one.weight;
    aspect_ratios_ += one.weight * one.aspect_ratio;
  }
}

void RegionSizes::add(const RegionSizes& more) {
  diameters_.insert(diameters_.end(), more.diameters_.begin(), more.diameters_.end());
  for (const auto sum : {&RegionSizes::field_, &RegionSizes::number_, &RegionSizes::aspect_ratios_,
                         &RegionSizes::length_, &RegionSizes::crossings_, &RegionSizes::area_,
                         &RegionSizes::spanning_area_, &RegionSizes::indented_area_})
    this->*sum += more.*sum;
}

std::array<double, kSizeMeasures.size()> RegionSizes::measures() const {
  const double none = std::nan("");
  const auto ratio = [none](double part, double whole) { return whole > 0 ? part / whole : none; };
  const double intercept = ratio(2 * length_, crossings_);
  if (is_continuous()) return {none, none, none, none, none, intercept};
  auto sorted = diameters_;
  std::ranges::sort(sorted);
  const auto quantile = [&](double share) -> double {
    double below = 0;
    for (const auto& [diameter, weight] : sorted) {
      below += weight;
      if (below >= share * number_) return diameter;
    }
    return none;
  };
  return {ratio(number_, field_),         quantile(0.1), quantile(0.5), quantile(0.9),
          ratio(aspect_ratios_, number_), intercept};
}

}  // namespace frag::trainer
