// SPDX-License-Identifier: Apache-2.0
//
// The width of a printed text, for tests that it fits a terminal.
#pragma once

#include <algorithm>
#include <sstream>
#include <string>

#include "libfrag/base/formats/text_table.h"

namespace frag::testing {

// The width of the widest line, in characters.
inline std::size_t widest_line(const std::string& text) {
  std::istringstream lines(text);
  std::size_t width = 0;
  for (std::string line; std::getline(lines, line);)
    width = std::max(width, trainer::text_width(line));
  return width;
}

}  // namespace frag::testing
