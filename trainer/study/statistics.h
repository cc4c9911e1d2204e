// SPDX-License-Identifier: Apache-2.0
//
// Means and differences with 95 % intervals, in which the specimen is the unit. Pure functions;
// docs/reference/studies.md gives the reasons.
#pragma once

#include <cmath>
#include <optional>
#include <string>
#include <vector>

#include "trainer/evaluation/metrics/bootstrap.h"

namespace frag::trainer::studies {

// One measure in one condition.
struct SpecimenValues {
  std::vector<double> values{};  // by specimen; NaN if it has none
  // How far below and above the mean its interval reaches at least, because the values rest on a
  // sample of points or images. Few specimens may agree better than that by chance.
  Interval sampling{0, 0};
  // If the values borrow from each other: each by its own sample alone. Their spread is the true
  // one.
  std::vector<double> unpooled{};
};

struct StudyEstimate {
  std::size_t specimens = 0;  // that have a value; a pair counts once
  double value = NAN, deviation = NAN;
  std::optional<Interval> interval{};  // absent if the specimens are too few, or all equal
  double degrees = NAN;                // of freedom
  double p = NAN;                      // below 0.05 exactly if the interval excludes 0
  std::size_t groups = 1;              // of different specimens, among the terms of a contrast
};

// By Student's t.
StudyEstimate mean_of_specimens(const SpecimenValues& condition);

struct ContrastTerm {
  double sign;
  const SpecimenValues& condition;
  std::vector<std::string> names{};  // of its specimens, if they may occur in other terms too
};
// The sum of signed means. Terms that share names are first added within each specimen that all of
// them have. The others are joined with the degrees of freedom of Welch and Satterthwaite.
StudyEstimate contrast_of_specimens(const std::vector<ContrastTerm>& terms);

// By the method of Holm (1979), over those that are not NaN.
std::vector<double> adjusted_by_holm(std::vector<double> p);

// For shares among these numbers of images.
Interval sampling_of_images(const std::vector<double>& shares, const std::vector<double>& images);

}  // namespace frag::trainer::studies
