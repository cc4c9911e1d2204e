// SPDX-License-Identifier: Apache-2.0
//
// The area fractions of the specimens of one condition, corrected by their points. Pure functions;
// docs/reference/studies.md gives the reasons.
#pragma once

#include <vector>

#include "trainer/evaluation/point_count/point_count.h"
#include "trainer/study/statistics.h"

namespace frag::trainer::studies {

// A mapped class with fewer labelled points than this in a condition is corrected only in part.
inline constexpr double kLeastPointsOfClass = 5;

struct CountedSpecimen {
  std::vector<double> mapped;        // the area fraction of each class in the specimen's maps
  std::vector<CountedPoint> points;  // at least one, in the order of their draw
};

// Returns the specimens' corrected area fractions for each class. Each is corrected by the errors
// of the whole condition, and by its own only as far as specimens differ in them beyond chance.
std::vector<SpecimenValues> corrected_by_points(const std::vector<CountedSpecimen>& specimens,
                                                const CountedClasses& counted = {});

}  // namespace frag::trainer::studies
