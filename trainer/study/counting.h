// SPDX-License-Identifier: Apache-2.0
//
// The one point count of a study. Each image has its own endless sequence of random points, which
// arrive at a rate that follows its area. The points of a specimen are the earliest among its
// images. So named points stay valid if images are added or grouped otherwise.
#pragma once

#include "trainer/study/study.h"

namespace frag::trainer::studies {

inline constexpr const char* kStudyPoints = "points.csv";

// Corrects the area fractions by the labelled points in the study's folder, and draws more if the
// options say so. No labelled point is ever removed. Errors as read_point_table().
void count_study(Study& study);

}  // namespace frag::trainer::studies
