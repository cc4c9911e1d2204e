// SPDX-License-Identifier: Apache-2.0
//
// Figures for a paper: SVG that needs no style sheet, black on white. Pure functions.
#pragma once

#include <string>
#include <vector>

#include "libfrag/report/drawing.h"
#include "trainer/evaluation/verdict/verdict.h"

namespace frag::trainer {

inline constexpr std::size_t kMostMatrixClasses = 40, kMostCurves = 24;

// Draws the confusion matrix, unless there are more than kMostMatrixClasses. With `trial`, it also
// draws the ROC curves of up to kMostCurves classes with the least AUC, numbered from 1 as in the
// card. Empty if the verdict has no accuracy.
std::vector<Figure> draw_figures(const Verdict& verdict, const Trial* trial);

}  // namespace frag::trainer
