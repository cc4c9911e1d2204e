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

// Gives the `rows` of one image file that lack a group the group of the others. Errc::bad_input
// naming the table `name` if one lacks it and the others disagree.
void share_group_of_file(std::span<LabelRow> rows, const std::string& name);

// A warning that counts the rows without a group; "" if all have one.
std::string note_on_empty_groups(const std::vector<LabelRow>& rows);

// The line numbers of two rows for a message, in ascending order: "lines 2 and 5".
std::string both_lines(const LabelRow& a, const LabelRow& b);

}  // namespace frag
