// SPDX-License-Identifier: Apache-2.0
//
// The factors of a study: the names and the order of their levels, and the conditions that they
// make.
#pragma once

#include <string>
#include <vector>

#include "trainer/study/study.h"

namespace frag::trainer::studies {

// Gives a study that has the titles of its factors their levels, and sorts the images into its
// conditions and specimens. Errc::usage if an option names what does not exist, and for too many
// conditions.
void sort_into_conditions(Study& study, std::vector<StudyImage> images);

}  // namespace frag::trainer::studies
