// SPDX-License-Identifier: Apache-2.0
//
// The plots and the figure of a study, for a paper.
#pragma once

#include "trainer/report/figures.h"
#include "trainer/study/wording.h"

namespace frag::trainer::studies {

// A panel per class, with a point per specimen, and the mean of each condition with its interval.
Figure plot_of_study(const Study& study, const MeasureKind& kind);

// The image of each condition that is nearest to its mean area fractions, next to its map, and with
// a scale bar. Only for a study with maps.
Image figure_of_study(const Study& study);

}  // namespace frag::trainer::studies
