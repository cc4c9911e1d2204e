// SPDX-License-Identifier: Apache-2.0
//
// The tables that members have added to a shared project, whether it learns from them or not. A
// withdrawal finds a patient's files in these tables, and then deletes those rows. Any thread.
#pragma once

#include <cstdint>
#include <filesystem>
#include <set>
#include <string>
#include <vector>

#include "libfrag/dataset/recipe/label_rule.h"
#include "libfrag/labels/tables/label_row.h"

namespace frag::workbench {

struct MemberTable {
  std::filesystem::path file;
  LabelRule rule;              // the rule by which the table was read
  std::vector<LabelRow> rows;  // with absolute paths; several may come from one line

  // Returns the bytes of the table without the rows whose LabelRow::line is in `lines`. Other
  // sheets of a workbook lose the rows of the same files and specimens. Errors as read_table().
  std::string without_lines(const std::set<std::int64_t>& lines) const;
};

// Reads those files among `names`, below `folder`, that are tables of images or specimens. `names`
// may include deleted files, so that rows still find them. `chosen` is the project's rule for the
// labels of the images whose names begin with `start`.
std::vector<MemberTable> tables_of_members(const std::filesystem::path& folder,
                                           const std::set<std::string>& names,
                                           const std::string& start = "",
                                           const LabelRule& chosen = {});

}  // namespace frag::workbench
