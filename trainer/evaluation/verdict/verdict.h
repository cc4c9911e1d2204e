// SPDX-License-Identifier: Apache-2.0
//
// What held-out predictions mean, for people who make images, whatever the task. Pure functions;
// docs/reference/evaluation.md states the rules, and outputs.md lists the keys.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "libfrag/base/json.h"
#include "trainer/evaluation/verdict/measures.h"

namespace frag::trainer {

// Throws Errc::internal if lengths differ or a class number is too large.
Verdict judge(const Trial& trial);

// By the task's own measure; absent if it is untested.
std::optional<Rating> score_of(const Verdict& verdict);
// The verdict in one word and one sentence.
Grade grade_of(const Verdict& verdict);
// What to expect, or why that is unknown. The first sentence is the headline.
std::vector<std::string> verdict_sentences(const Verdict& verdict);

// Ended lines of at most 80 columns.
std::string format_verdict(const Verdict& verdict);
// The same in a few lines, with all warnings and caveats.
std::string format_summary(const Verdict& verdict);
// Its table with a row per class, or per fate of the objects. Empty if it is untested.
std::string format_classes(const Verdict& verdict);

// The probability below which an answer is to be checked; above 1 if that holds for all answers.
// Absent if the test was too small to tell which answers are safe.
std::optional<double> probability_to_check(const Verdict& verdict);
Json to_json(const Verdict& verdict);

// What weights carry: numbers, class names and warnings, but no name of an image, group, site or
// column, and no cell of a table.
Json figures_of(const Verdict& verdict);
// As much of the verdict as these tell. Throws Errc::bad_input that begins with `what`.
Verdict verdict_of_figures(const Json& figures, const std::vector<std::string>& classes,
                           const std::string& what);

// A row per item. A group without a name is written as its number, and what the trial does not know
// stays empty. `verdict` is on these items, or on their sources in ascending order.
std::string trial_csv(const Trial& trial, const Verdict& verdict);

}  // namespace frag::trainer
