// SPDX-License-Identifier: Apache-2.0
//
// Joins results, and sorts their images into specimens and conditions.
#pragma once

#include "trainer/study/study.h"

namespace frag::trainer::studies {

// Reads the results, arranges their images, and warns of what makes conditions hard to compare.
// Errc::bad_input if several models made them; also throws as read_result() and assign_specimens().
Study design_study(StudyOptions options);

}  // namespace frag::trainer::studies
