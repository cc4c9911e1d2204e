// SPDX-License-Identifier: Apache-2.0
//
// The sentences of a verdict, for terminals and pages. Pure functions that return plain text.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "trainer/evaluation/verdict/findings.h"

namespace frag::trainer {

// What a warning of this kind has found, in one sentence without figures or names.
std::string finding_of_kind(const std::string& kind);
// The grade of a verdict with warnings or flawed data. Its sentence names the first cause.
Grade misleading_grade(const Verdict& verdict);

// "85 %"; a decimal is added if rounding would give 0 or 100 wrongly.
std::string percent_text(double share);
// "66 to 89 %"
std::string percent_range(const Interval& interval);
// A user's text on one line, with at most `width` characters.
std::string short_name(const std::string& name, std::size_t width = 40);
// Each sentence begins a line, and is wrapped for a terminal.
std::string lines_of(const std::vector<std::string>& sentences);
// Its name, or its unit and number from 1.
std::string item_name(const Trial& trial, std::size_t item);

// The rest is for a class per item.

// The classes that have a recall, the lowest first; among equals, those with fewer groups.
std::vector<std::uint32_t> classes_by_recall(const Verdict& verdict);
// The classes that have items, but in fewer than kGroupsForEstimate groups.
std::vector<std::uint32_t> scarce_classes(const Verdict& verdict);
// The share of right answers among all items, also those of untested classes.
std::optional<double> plain_accuracy(const Verdict& verdict);

// What the balanced accuracy leaves out, as "the class ash (2 groups), of which it has missed 1 of
// 4 images"; empty if all classes count.
std::string omitted_text(const Verdict& verdict);
// Whether it is far less accurate if similar images are held out together.
bool depends_on_specimens(const Verdict& verdict);

// What to expect, or why that is unknown. The first sentence is the headline.
std::vector<std::string> accuracy_sentences(const Verdict& verdict);
// The same without what explains the terms, and with the range of the classes.
std::vector<std::string> short_accuracy_sentences(const Verdict& verdict);
// Whether more images will help, and of which classes; may be empty.
std::vector<std::string> outlook_sentences(const Verdict& verdict);
// How many labels look wrong; empty if they were not judged.
std::string doubt_sentence(const Verdict& verdict);
// "oak (3), ash (1), others (2)", with names of at most `width` characters.
std::string mistakes_text(const Verdict& verdict, const ClassVerdict& one, std::size_t width);

}  // namespace frag::trainer
