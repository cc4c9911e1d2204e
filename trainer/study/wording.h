// SPDX-License-Identifier: Apache-2.0
//
// Formats the numbers, tables and summary of a study for people. Pure functions.
#pragma once

#include <string>
#include <vector>

#include "libfrag/base/events.h"
#include "trainer/study/study.h"

namespace frag::trainer::studies {

inline constexpr const char* kMicrometres = "\u00b5m";

// Returns a measure's title with its unit, as "Area fraction (%)". Shares are shown as percentages.
std::string title_of_measure(const Study& study, const StudyMeasure& measure);
inline double shown_factor(const StudyMeasure& measure) {
  return measure.is_share() ? 100 : 1;
}
// Formats a number with at least three significant digits.
std::string shown_number(double value);

// Returns the number of decimals to show, which is equal for all measures of one kind.
int decimals_of_measure(const Study& study, const StudyMeasure& measure);
std::string with_decimals(double value, int decimals);
std::string text_of_p(double p);
// Returns "A" for 0, up to "Z", and then "AA".
std::string letter_of_panel(std::size_t number);
// Joins the parts as "a, b and c".
std::string listed_in_words(std::vector<std::string> parts);

// The indices in Study::measures of the reported measures that differ only in their class.
using MeasureKind = std::vector<std::size_t>;
std::vector<MeasureKind> kinds_of_measures(const Study& study);

// Returns a table of text: the titles, the mean of each condition, and then each difference.
std::vector<std::vector<std::string>> rows_of_measure(const Study& study,
                                                      const StudyMeasure& measure);

// Says how many points the count needs. Empty without maps, and for objects without drawn points.
std::string advice_on_points(const Study& study);
// Returns the terminal's summary: how the specimens were found, and a table for each main measure.
std::string summary_of_study(const Study& study, const Transcript& told);

}  // namespace frag::trainer::studies
