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

// Formats a share as "85 %". A decimal is added if rounding would give 0 or 100 wrongly.
std::string percent_text(double share);
// Formats an interval of shares as "66 to 89 %".
std::string percent_range(const Interval& interval);
// Shortens a user's text to one line of at most `width` characters.
std::string short_name(const std::string& name, std::size_t width = 40);
// Joins `sentences` for a terminal: each begins a line and is wrapped.
std::string lines_of(const std::vector<std::string>& sentences);
// The name of `item` for display; if it has none, its unit and number from 1, as "image 3".
std::string item_name(const Trial& trial, std::size_t item);

// The remaining functions are for classifiers of items, not for maps or objects.

// The classes that have a recall, the lowest first; among equals, those with fewer groups.
std::vector<std::uint32_t> classes_by_recall(const Verdict& verdict);
// The classes that have items, but in fewer than kGroupsForEstimate groups.
std::vector<std::uint32_t> scarce_classes(const Verdict& verdict);
// The share of right answers among all items, also those of untested classes.
std::optional<double> plain_accuracy(const Verdict& verdict);

// What the balanced accuracy leaves out, as "the class ash (2 groups), of which it has missed 1 of
// 4 images"; empty if all classes count.
std::string omitted_text(const Verdict& verdict);
// Whether the balanced accuracy falls by more than 0.05 if similar images are held out together.
bool depends_on_specimens(const Verdict& verdict);

// Sentences on what accuracy to expect, or why that is unknown. The first is the headline.
std::vector<std::string> accuracy_sentences(const Verdict& verdict);
// Sentences on the accuracy for a summary: they explain no terms, and add the lowest recall.
std::vector<std::string> short_accuracy_sentences(const Verdict& verdict);
// Sentences on whether more images will help, and of which classes; may be empty.
std::vector<std::string> outlook_sentences(const Verdict& verdict);
// A sentence on how many labels look wrong; empty if they were not judged.
std::string doubt_sentence(const Verdict& verdict);
// Lists what `one` was mistaken for, as "oak (3), others (2)". Names are cut to `width` characters.
std::string mistakes_text(const Verdict& verdict, const ClassVerdict& one, std::size_t width);

}  // namespace frag::trainer
