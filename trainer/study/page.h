// SPDX-License-Identifier: Apache-2.0
//
// The report of a study, as one HTML file. Pure function.
#pragma once

#include "libfrag/base/events.h"
#include "libfrag/report/drawing.h"
#include "trainer/study/figure.h"
#include "trainer/study/study.h"

namespace frag::trainer::studies {

std::string page_of_study(const Study& study, const std::vector<Figure>& plots,
                          const StudyFigure& figure, const Transcript& told);

}  // namespace frag::trainer::studies
