// SPDX-License-Identifier: Apache-2.0
//
// Joins results, and sorts their images into specimens and conditions.
#pragma once

#include "trainer/study/study.h"

namespace frag::trainer::studies {

// Warns of what makes the conditions hard to compare. Errc::bad_input if several models made the
// results, and as read_result() and assign_specimens().
Study design_study(StudyOptions options);

}  // namespace frag::trainer::studies
