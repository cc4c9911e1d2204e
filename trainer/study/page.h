// SPDX-License-Identifier: Apache-2.0
//
// The report of a study, as one HTML file. Pure function.
#pragma once

#include "libfrag/base/events.h"
#include "trainer/report/figures.h"
#include "trainer/study/study.h"

namespace frag::trainer::studies {

// There is a plot for each kind of measure. `figure` is empty without maps.
std::string page_of_study(const Study& study, const std::vector<Figure>& plots, const Image& figure,
                          const Transcript& told);

}  // namespace frag::trainer::studies
