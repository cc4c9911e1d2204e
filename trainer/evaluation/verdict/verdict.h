// SPDX-License-Identifier: Apache-2.0
//
// Judges the held-out predictions of any task, and words the result for people who make images.
// Pure functions; docs/reference/evaluation.md states the rules, and outputs.md lists the keys.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "libfrag/base/json.h"
#include "trainer/evaluation/verdict/measures.h"

namespace frag::trainer {

// Computes scores and warnings. Throws Errc::internal if the trial's lengths or classes do not fit.
Verdict judge(const Trial& trial);

// The task's main score: balanced accuracy, mean IoU or average precision. Absent if untested.
std::optional<Rating> score_of(const Verdict& verdict);
// The verdict in one word and one sentence.
Grade grade_of(const Verdict& verdict);
// Sentences on what accuracy to expect, or why that is unknown. The first is the headline.
std::vector<std::string> verdict_sentences(const Verdict& verdict);

// The full verdict as text for a terminal, in lines of at most 80 columns that end in newlines.
std::string format_verdict(const Verdict& verdict);
// The verdict in a few lines for a terminal, with all warnings and caveats but no tables.
std::string format_summary(const Verdict& verdict);
// The verdict's table as text, with a row per class, or per fate of the objects. Empty if untested.
std::string format_classes(const Verdict& verdict);

// The probability below which an answer is to be checked; above 1 if that holds for all answers.
// Absent if the test was too small to tell which answers are safe.
std::optional<double> probability_to_check(const Verdict& verdict);
Json to_json(const Verdict& verdict);

// The part of the verdict that a file of weights stores: numbers, class names and warnings, but no
// name of an image, group, site or column, and no cell of a table.
Json figures_of(const Verdict& verdict);
// Restores a verdict as far as figures_of() kept it. Errc::bad_input begins with `what`.
Verdict verdict_of_figures(const Json& figures, const std::vector<std::string>& classes,
                           const std::string& what);

// The results as CSV, with a row per item. A group without a name is written as its number, and
// unknown cells stay empty. `verdict` judges these items, or their sources in ascending order.
std::string trial_csv(const Trial& trial, const Verdict& verdict);

}  // namespace frag::trainer
