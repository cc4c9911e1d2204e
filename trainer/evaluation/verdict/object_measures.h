// SPDX-License-Identifier: Apache-2.0
//
// The TaskMeasures of objects: how many are matched, and the errors of their count and their median
// size (docs/reference/objects.md). The verdict also has all ratings of their maps.
#pragma once

#include "trainer/evaluation/verdict/measures.h"

namespace frag::trainer::of_objects {

// Of the share that a class has of the objects.
inline constexpr double kMostErrorOfShare = 0.05;

extern const TaskMeasures kMeasures;

// Whether its test has shown too many mistakes, or wrong counts, sizes or classes.
bool are_unreliable(const Verdict& verdict);
// The table of what became of the objects, with its header first; empty if they are untested.
std::vector<std::vector<std::string>> fate_rows(const Verdict& verdict);
// As "+4.2 %".
std::string signed_percent(double share);

std::vector<std::string> sentences(const Verdict& verdict);
std::vector<std::string> short_sentences(const Verdict& verdict);
std::vector<std::string> details(const Verdict& verdict);

}  // namespace frag::trainer::of_objects
