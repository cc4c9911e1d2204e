// SPDX-License-Identifier: Apache-2.0
//
// The Methods of a study, for a paper. Pure function.
#pragma once

#include <string>
#include <vector>

#include "trainer/study/study.h"

namespace frag::trainer::studies {

// Returns paragraphs on the model, the measurement and the statistics, and then the references.
// They cover only the reported measures.
std::vector<std::string> methods_of_study(const Study& study);
inline constexpr std::size_t kParagraphsOfMethods = 3;

}  // namespace frag::trainer::studies
