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

// For the Methods of a paper.
inline constexpr const char* kMethodOfCount =
    "The class at each point was named without seeing the map. The mapped area of each class was "
    "then divided among the classes as its points were, which is a form of prediction-powered "
    "inference (Angelopoulos et al. 2023).";

struct CountedPoint {
  std::uint32_t predicted = 0;
  std::optional<std::uint32_t> named{};  // absent: the person could not tell
};

struct CountedShare {
  std::uint64_t points = 0;  // that the person gave this class
  double share = 0;
  Interval interval;   // 95 %
  Interval by_points;  // the same without the model, by Wilson's rule
};

// The exact 95 % interval of Clopper and Pearson (1934); from 0 to 1 without trials.
Interval exact_interval(std::uint64_t hits, std::uint64_t trials);

// How the named points divide each mapped class among the true ones.
class PointConfusion {
 public:
  using ByClass = std::valarray<double>;

  explicit PointConfusion(std::size_t classes) : named_(classes, ByClass(classes)) {}
  void add(std::span<const CountedPoint> points);

  // Divides each `mapped` share as its points are. If a class has fewer than `least` points, the
  // missing ones are taken to agree with the map.
  ByClass corrected(std::span<const double> mapped, double least = 1) const;
  // How far one of these named points is from what its mapped class leads one to expect.
  ByClass departure(const CountedPoint& point) const;

 private:
  std::vector<ByClass> named_;  // by the mapped class
};

// `mapped` has the share of each class in the whole map; `points` are drawn evenly from it, and are
// at least one. The shares sum to 1. An interval holds whichever classes the unnamed points have.
// Shares and intervals are of the `counted` classes together, and NaN for the others.
std::vector<CountedShare> count_shares(std::span<const double> mapped,
                                       std::span<const CountedPoint> points,
                                       const CountedClasses& counted = {});

}  // namespace frag::trainer
