// SPDX-License-Identifier: Apache-2.0
//
// Means and differences with 95 % intervals, in which the specimen is the unit. Pure functions;
// docs/reference/studies.md gives the reasons.
#pragma once

#include <cmath>
#include <optional>
#include <vector>

#include "trainer/evaluation/point_count/point_count.h"

namespace frag::trainer::studies {

// One measure in one condition.
struct SpecimenValues {
  std::vector<double> values{};  // by specimen; NaN if it has none
  // How far below and above the mean its interval reaches at least, because the values rest on a
  // sample of points or images. Few specimens may agree better than that by chance.
  Interval sampling{0, 0};
};

struct StudyEstimate {
  std::size_t specimens = 0;  // that have a value
  double value = NAN, deviation = NAN;
  std::optional<Interval> interval{};  // absent if the specimens are too few, or all equal
};

// By Student's t.
StudyEstimate mean_of_specimens(const SpecimenValues& condition);
// By Welch's t; or, if they are `paired` in their order, by the differences within the pairs.
StudyEstimate difference_of_specimens(const SpecimenValues& condition,
                                      const SpecimenValues& reference, bool paired = false);

// For shares among these numbers of images.
Interval sampling_of_images(const std::vector<double>& shares, const std::vector<double>& images);

struct CountedSpecimen {
  std::vector<double> mapped;        // the share of each class in its maps
  std::vector<CountedPoint> points;  // at least one, in the order of their draw
};

// The area fractions of one condition, by class.
std::vector<SpecimenValues> corrected_by_points(const std::vector<CountedSpecimen>& specimens,
                                                const CountedClasses& counted = {});

}  // namespace frag::trainer::studies
