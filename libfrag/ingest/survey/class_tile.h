// SPDX-License-Identifier: Apache-2.0
//
// Tells which classes of masks or annotations get fragments at a tile size. Reads only the labels.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "libfrag/ingest/read/survey.h"

namespace frag {

struct ClassYield {
  std::size_t served = 0;            // the number of classes that get fragments
  std::vector<std::string> without;  // classes that get no fragment at all
  std::vector<std::string> scarce;   // classes with fragments in under half of their sources
};

// Finds which classes get fragments at the recipe's tile and first angle, ignoring min_detail and
// min_foreground, on all cores. Skips sources with unusable labels; the cut reports them.
ClassYield yield_of_classes(const Survey& survey, Recipe recipe);

}  // namespace frag
