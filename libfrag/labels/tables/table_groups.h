// SPDX-License-Identifier: Apache-2.0
//
// Groups for the rows of a table whose group cell is empty. Pure functions.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "libfrag/labels/tables/label_row.h"

namespace frag {

// CSV has the value of merged cells only in their first row, and people often write a patient only
// once. If `rows`, in the table's order, look like that, each empty group becomes the one above it.
// Returns a note on this, or "".
std::string repeat_groups_downwards(std::vector<LabelRow>& rows);

// Gives the group of a file to its rows without one; `rows` are those of one file. Errc::bad_input
// with `name` if there is such a row and the file has several groups.
void share_group_of_file(std::span<LabelRow> rows, const std::string& name);

// A note on the rows without a group, or "".
std::string note_on_empty_groups(const std::vector<LabelRow>& rows);

// "lines 2 and 5".
std::string both_lines(const LabelRow& a, const LabelRow& b);

}  // namespace frag
