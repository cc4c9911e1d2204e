// SPDX-License-Identifier: Apache-2.0
//
// Whether a classifier of fragments can measure areas. Its verdict tests only fragments that one
// class dominates, and thin phases dominate none.
#pragma once

#include <optional>

#include "trainer/auto/pixels/labelled_images.h"
#include "trainer/evaluation/verdict/findings.h"
#include "trainer/model/classifier.h"

namespace frag::trainer {

// Compares the predicted area fractions with the labels, in well-labelled tiles of a few training
// images; new images would hardly fare better. Returns a warning if they are far off.
std::optional<VerdictWarning> test_fragment_shares(Classifier& classifier,
                                                   const LabelledImages& images);

}  // namespace frag::trainer
