// SPDX-License-Identifier: Apache-2.0
//
// A cautious test for images whose specimens are unknown: similar ones are held out
// together. docs/reference/survey.md says what it shows. Equal thread counts give equal bits.
#pragma once

#include <cstdint>
#include <vector>

#include "trainer/auto/heads/candidate.h"

namespace frag::trainer {

// Returns a fold per item, by clustering the groups' features. All classes are clustered together,
// so that a look is held out of all of them; a head would otherwise take it for another class.
std::vector<std::uint32_t> folds_of_similar(const LearningSet& set, const Candidate& chosen);

}  // namespace frag::trainer
