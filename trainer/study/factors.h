// SPDX-License-Identifier: Apache-2.0
//
// The names and the order of the levels of a study's factors, and the conditions that they make.
#pragma once

#include <string>
#include <vector>

#include "trainer/study/study.h"

namespace frag::trainer::studies {

// Fills in the levels of the study's factors, which have their titles, and sorts the images into
// conditions and specimens. Errc::usage for an unknown name in an option, or too many conditions.
void sort_into_conditions(Study& study, std::vector<StudyImage> images);

}  // namespace frag::trainer::studies
