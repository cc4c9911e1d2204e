// SPDX-License-Identifier: Apache-2.0
//
// Shares of area from a model's map and a person's classes at random points. The points correct
// the map, so the interval holds however poor the model is: prediction-powered inference
// (Angelopoulos et al. 2023), here as strata by the model's class. Pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <valarray>
#include <vector>

#include "trainer/evaluation/metrics/bootstrap.h"
#include "trainer/evaluation/point_count/counted_classes.h"

namespace frag::trainer {

// The text for the Methods section of a paper.
inline constexpr const char* kMethodOfCount =
    "The class at each point was named without seeing the map. The mapped area of each class was "
    "then divided among the classes as its points were, which is a form of prediction-powered "
    "inference (Angelopoulos et al. 2023).";

struct CountedPoint {
  std::uint32_t predicted = 0;
  std::optional<std::uint32_t> named{};  // absent: the person could not tell
};

struct CountedShare {
  std::uint64_t points = 0;  // how many points the person gave this class
  double share = 0;
  Interval interval;   // 95 %
  Interval by_points;  // 95 %, from the points alone without the map (Wilson)
};

// The exact 95 % interval of Clopper and Pearson (1934); from 0 to 1 without trials.
Interval exact_interval(std::uint64_t hits, std::uint64_t trials);

// The confusion matrix of a point count: the map's class against the class that a person named.
class PointConfusion {
 public:
  using ByClass = std::valarray<double>;

  explicit PointConfusion(std::size_t classes) : named_(classes, ByClass(classes)) {}
  void add(std::span<const CountedPoint> points);

  // Returns corrected area fractions: each `mapped` share is divided among the classes as its
  // points are. If a class has fewer than `least` points, the missing ones agree with the map.
  ByClass corrected(std::span<const double> mapped, double least = 1) const;
  // The residual of a named point: its one-hot class minus the mean of its mapped class's points.
  ByClass departure(const CountedPoint& point) const;

 private:
  std::vector<ByClass> named_;  // [mapped class][named class]
};

// Corrects each class's `mapped` area fraction by one or more `points`, drawn uniformly from the
// map. The shares of the `counted` classes sum to 1; the others get NaN. Each interval holds
// whichever classes the unnamed points have.
std::vector<CountedShare> count_shares(std::span<const double> mapped,
                                       std::span<const CountedPoint> points,
                                       const CountedClasses& counted = {});

}  // namespace frag::trainer
