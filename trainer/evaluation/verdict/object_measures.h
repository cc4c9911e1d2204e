// SPDX-License-Identifier: Apache-2.0
//
// The TaskMeasures of objects: how many are matched, and the errors of their count and their median
// size (docs/reference/objects.md). The verdict also has all ratings of their maps.
#pragma once

#include "trainer/evaluation/verdict/measures.h"

namespace frag::trainer::of_objects {

// A verdict warns if a class's share of an image's objects is off by more than this, as a mean over
// the images that are weighted by their labelled objects.
inline constexpr double kMostErrorOfShare = 0.05;

extern const TaskMeasures kMeasures;

// Whether the test of objects has shown too many mistakes, or wrong counts, sizes or classes.
bool are_unreliable(const Verdict& verdict);
// The table of matched, missed, merged, split and surplus objects, header first; empty if untested.
std::vector<std::vector<std::string>> fate_rows(const Verdict& verdict);
// Formats a share with its sign, as "+4.2 %".
std::string signed_percent(double share);

// These implement the members of TaskMeasures with the same names; measures.h describes them.
std::vector<std::string> sentences(const Verdict& verdict);
std::vector<std::string> short_sentences(const Verdict& verdict);
std::vector<std::string> details(const Verdict& verdict);

}  // namespace frag::trainer::of_objects
