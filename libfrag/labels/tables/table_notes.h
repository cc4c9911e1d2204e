// SPDX-License-Identifier: Apache-2.0
//
// Notes for people on how a table of labels was understood. Pure functions.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "frag/notice.h"
#include "libfrag/labels/tables/label_row.h"
#include "libfrag/labels/tables/table_columns.h"

namespace frag {

// A note that names the group's column if it was guessed; else "".
std::string note_on_group_column(std::span<const std::string> header, const TableColumns& columns);

// Notes on guessed columns besides the group, and on unused ones. `filled`: a column has values.
std::vector<Notice> notes_on_columns(std::span<const std::string> header,
                                     const TableColumns& columns, const std::vector<bool>& filled);

// Warnings, some empty, on classes that look like missing values, numbers, lists or misspellings.
std::vector<std::string> notes_on_class_cells(const std::vector<LabelRow>& rows);

}  // namespace frag
