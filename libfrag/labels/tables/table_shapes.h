// SPDX-License-Identifier: Apache-2.0
//
// Gives tables of other shapes the columns of a table of labels (label_table.h). If no title says
// which column is the path, the class or the box, the cells decide:
//
//   ,label               the column with names of images, or a first one without a title: the path
//   patient,label        else the patient stands for the path
//   path,gel,sol         columns of 0 and 1: the class
//   xmin,ymin,xmax,ymax  corners: the box, if an image has several rows or xmin is named as x
//
// Pure functions.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "libfrag/labels/tables/table_columns.h"

namespace frag {

struct TableShape {
  std::vector<std::string> notes;  // messages on what was guessed
  std::string specimens;           // the title of the specimens' column, if it replaces the path
};

// Receives a row. `problem` is empty unless its 0/1 class columns or its box corners are invalid.
using TakeShapedRow = std::function<void(const CsvRow& row, const std::string& problem)>;

// Calls `take` for the header and each row as read_table(), adding columns that the cells imply.
TableShape read_shaped_table(std::string_view bytes, const std::string& name,
                             const ColumnSearch& search, const std::string& sheet,
                             const TakeShapedRow& take);

// Returns the table's titles, which --columns can name, plus "class" if columns of 0 and 1 give
// one. Empty if the header cannot be read; later faults are left to read_shaped_table().
std::vector<std::string> titles_of_table(std::string_view bytes);

}  // namespace frag
