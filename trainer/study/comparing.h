// SPDX-License-Identifier: Apache-2.0
//
// Which conditions a study compares, and with what result.
#pragma once

#include <string>
#include <vector>

#include "trainer/study/study.h"

namespace frag::trainer::studies {

// Those that differ in one factor, and then the differences of these differences.
std::vector<Comparison> comparisons_of(const Study& study);

// Gives each measure its means and differences.
void compare_conditions(Study& study);

// "welch", "paired", or "mixed" if differences within specimens are compared between groups.
const char* test_of(const Comparison& comparison, const StudyEstimate& difference);

// The specimens that have no measured image in a condition which lists them or pairs them, as
// "p6 (after)": either those that the user has `excluded`, or the others.
std::vector<std::string> missing_specimens(const Study& study, bool excluded);

}  // namespace frag::trainer::studies
