// SPDX-License-Identifier: Apache-2.0
//
// The plots of a study, for a paper. Pure function.
#pragma once

#include <vector>

#include "libfrag/report/drawing.h"
#include "trainer/study/study.h"
#include "trainer/study/wording.h"

namespace frag::trainer::studies {

// Draws a plot for each kind of measure; the first, plot.svg, has all main measures. Each measure's
// panel has a point per specimen, and the mean of each condition with its interval.
std::vector<Figure> plots_of_study(const Study& study);
std::string file_of_plot(const Study& study, const MeasureKind& kind);

}  // namespace frag::trainer::studies
