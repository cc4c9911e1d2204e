// SPDX-License-Identifier: Apache-2.0
//
// Lines of the CSV tables that commands write: RFC 4180, UTF-8, "\n". Pure functions.
#pragma once

#include <string>
#include <vector>

namespace frag::trainer {

// The fewest digits that read back as the same 32-bit float.
std::string shortest_text(float value);

// Joins cells, quoted if necessary, and ends the line. No cell runs as a formula in a spreadsheet.
std::string csv_line(const std::vector<std::string>& cells);

}  // namespace frag::trainer
