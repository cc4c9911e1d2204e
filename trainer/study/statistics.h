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
  // The least reach of the mean's interval, below and above, that the sampling of points or images
  // causes. Few specimens may agree better than that by chance.
  Interval sampling{0, 0};
  // If `values` borrow from each other, each specimen's value from its own sample alone, which
  // shows the true spread; otherwise empty.
  std::vector<double> unpooled{};
};

struct StudyEstimate {
  std::size_t specimens = 0;  // the number that have a value; a pair counts once
  double value = NAN, deviation = NAN;
  std::optional<Interval> interval{};  // absent if the specimens are too few, or all equal
  double degrees = NAN;                // of freedom
  double p = NAN;                      // below 0.05 exactly if the interval excludes 0
  std::size_t groups = 1;              // the independent sets of specimens among a contrast's terms
};

// Returns the mean over the specimens, with their deviation and a 95 % interval by Student's t.
StudyEstimate mean_of_specimens(const SpecimenValues& condition);

struct ContrastTerm {
  double sign;
  const SpecimenValues& condition;
  std::vector<std::string> names{};  // of its specimens, if they may occur in other terms too
};
// Estimates the sum of signed means. Terms that share names are first added within each specimen
// that all of them have. The others are joined with Welch-Satterthwaite degrees of freedom.
StudyEstimate contrast_of_specimens(const std::vector<ContrastTerm>& terms);

// Adjusts p-values for multiple tests by the method of Holm (1979). NaN is skipped, and stays.
std::vector<double> adjusted_by_holm(std::vector<double> p);

// Returns SpecimenValues::sampling by exact binomial limits, for shares among `images` each.
Interval sampling_of_images(const std::vector<double>& shares, const std::vector<double>& images);

}  // namespace frag::trainer::studies
