// SPDX-License-Identifier: Apache-2.0
//
// The outlines of one page as their program shows them: which lie on it, where, and which are on
// top. Pure functions; thread-safe.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libfrag/image/page.h"
#include "libfrag/labels/outlines/annotations.h"
#include "libfrag/labels/outlines/slices.h"

namespace frag {

struct OutlinedPage {
  PageInfo info;
  std::vector<StackSlice> slices{{}};  // the position in the stack of each page of the file
  std::uint32_t page = 0;
  bool is_chosen = false;  // the recipe or a table names this page
  std::string rest{};      // the class of all that is not outlined; empty: none
};

struct ShownOutlines {
  Annotations annotations;           // for draw_annotations(), in pixels of level 0
  std::vector<std::string> classes;  // the name of each class number
  std::vector<std::string> notes;    // messages on what in the file is unused or changed
};

// Selects, scales and stacks the annotations of `page` for drawing. `listed` are the recipe's
// classes; empty: all. Errc::bad_input if no region has one, or the image's proportions differ.
ShownOutlines show_outlines(Annotations annotations, const OutlinedPage& page,
                            const std::vector<std::string>& listed);

}  // namespace frag
