// SPDX-License-Identifier: Apache-2.0
//
// A study in words: its figures as people read them. Pure functions.
#pragma once

#include <string>
#include <vector>

#include "libfrag/base/events.h"
#include "trainer/study/study.h"

namespace frag::trainer::studies {

inline constexpr const char* kMicrometres = "\u00b5m";

// As "Area fraction (%)". Shares are shown as percentages.
std::string title_of_measure(const Study& study, const StudyMeasure& measure);
inline double shown_factor(const StudyMeasure& measure) {
  return measure.is_share() ? 100 : 1;
}
// With at least three significant digits.
std::string shown_number(double value);

// The same for all figures of one kind of measure.
int decimals_of_measure(const Study& study, const StudyMeasure& measure);
std::string with_decimals(double value, int decimals);
std::string text_of_p(double p);
// From A to Z, and then AA.
std::string letter_of_panel(std::size_t number);
// As "a, b and c".
std::string listed_in_words(std::vector<std::string> parts);

// The places of the reported measures of one kind, which differ in their class.
using MeasureKind = std::vector<std::size_t>;
std::vector<MeasureKind> kinds_of_measures(const Study& study);

// The mean of each condition, and then each difference. The first row has the titles.
std::vector<std::vector<std::string>> rows_of_measure(const Study& study,
                                                      const StudyMeasure& measure);

// Empty without maps, and for a study of objects without points.
std::string advice_on_points(const Study& study);
// For the terminal: how the specimens were found, and a table for each main measure.
std::string summary_of_study(const Study& study, const Transcript& told);

}  // namespace frag::trainer::studies
