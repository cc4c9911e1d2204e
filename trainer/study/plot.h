// SPDX-License-Identifier: Apache-2.0
//
// The plots of a study, for a paper. Pure function.
#pragma once

#include <vector>

#include "trainer/report/figures.h"
#include "trainer/study/study.h"

namespace frag::trainer::studies {

// One for each kind of measure, or one for all that the user has chosen. A panel per measure has a
// point per specimen, and the mean of each condition with its interval.
std::vector<Figure> plots_of_study(const Study& study);

}  // namespace frag::trainer::studies
