// SPDX-License-Identifier: Apache-2.0
//
// Which conditions a study compares, and with what result.
#pragma once

#include <string>
#include <vector>

#include "trainer/study/study.h"

namespace frag::trainer::studies {

// Returns the pairs of conditions that differ in one factor, and then their interactions.
std::vector<Comparison> comparisons_of(const Study& study);

// Sets each measure's means and differences, with their intervals and p-values.
void compare_conditions(Study& study);

// Names the test: "welch", "paired", or "mixed" if paired differences are compared between groups.
const char* test_of(const Comparison& comparison, const StudyEstimate& difference);

// Lists the specimens that have no measured image in a condition that lists or pairs them, as "p6
// (after)". With `excluded`, it lists those that the user has excluded; otherwise the others.
std::vector<std::string> missing_specimens(const Study& study, bool excluded);

}  // namespace frag::trainer::studies
