// SPDX-License-Identifier: Apache-2.0
//
// The TaskMeasures of a class per item: balanced accuracy, and the rates of each class
// (docs/reference/evaluation.md). Its sentences are in wording.h.
#pragma once

#include "trainer/evaluation/verdict/measures.h"

namespace frag::trainer::of_items {

extern const TaskMeasures kMeasures;

// These implement the members of TaskMeasures with the same names; measures.h describes them.
std::vector<std::string> short_sentences(const Verdict& verdict);
std::vector<std::string> details(const Verdict& verdict);
Json keys(const Verdict& verdict);
Json figures(const Verdict& verdict, const Json& all);
Verdict read(const Json& figures, const std::vector<std::string>& classes, const std::string& what);
std::string table(const Trial& trial, const Verdict& verdict);

}  // namespace frag::trainer::of_items
