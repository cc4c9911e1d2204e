// SPDX-License-Identifier: Apache-2.0
//
// Which classes of masks or outlines get fragments with a tile. Reads the labels, not the pixels.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "libfrag/ingest/read/survey.h"

namespace frag {

struct ClassYield {
  std::size_t served = 0;            // classes that get fragments
  std::vector<std::string> without;  // classes that get none
  std::vector<std::string> scarce;   // classes that get none in most sources that have them
};

// Counts the fragments of the recipe's first angle, before min_detail and min_foreground, on all
// cores. Sources with unusable labels do not count; the cut reports them.
ClassYield yield_of_classes(const Survey& survey, Recipe recipe);

}  // namespace frag
