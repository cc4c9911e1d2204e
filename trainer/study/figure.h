// SPDX-License-Identifier: Apache-2.0
//
// The figure of a study with maps, for a paper.
#pragma once

#include <string>

#include "libfrag/image/image.h"
#include "trainer/study/study.h"

namespace frag::trainer::studies {

struct StudyFigure {
  Image image{};  // empty without maps
  std::string caption{};
  std::string sources{};  // a sentence with the names of its images
};

// Draws a lettered panel per condition, with the image that is nearest to its means, the outlines
// of its classes and a scale bar. The figure fills two columns of a journal at 300 dpi.
StudyFigure figure_of_study(const Study& study);

}  // namespace frag::trainer::studies
