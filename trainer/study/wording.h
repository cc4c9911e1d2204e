// SPDX-License-Identifier: Apache-2.0
//
// A study in words: its figures as people read them, and its Methods. Pure functions.
#pragma once

#include <string>
#include <vector>

#include "trainer/study/study.h"

namespace frag::trainer::studies {

// As "Area fraction (%)". Shares are shown as percentages.
std::string title_of_measure(const StudyMeasure& measure);
inline double shown_factor(const StudyMeasure& measure) {
  return measure.size ? 1 : 100;
}
// With at least three significant digits.
std::string shown_number(double value);

// The places of the measures of one kind, which differ in their class.
using MeasureKind = std::vector<std::size_t>;
std::vector<MeasureKind> kinds_of_measures(const Study& study);

// The mean of each condition, and then each difference: its name, value, interval and specimens.
std::vector<std::vector<std::string>> rows_of_measure(const Study& study, std::size_t measure);

// Empty without maps.
std::string advice_on_points(const Study& study);
// Two paragraphs, on the model and on the measurement, and then the references.
std::vector<std::string> methods_of_study(const Study& study);
// For the terminal.
std::string summary_of_study(const Study& study);

}  // namespace frag::trainer::studies
