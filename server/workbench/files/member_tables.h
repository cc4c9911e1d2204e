// SPDX-License-Identifier: Apache-2.0
//
// The tables that members have added to a shared project, whether it learns from them or not. They
// tell a withdrawal whose files these are, and must then lose those rows. Any thread.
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
  LabelRule rule;              // by which it was read
  std::vector<LabelRow> rows;  // with absolute paths; several may come from one line

  // The bytes of a table with its other lines. The further sheets of a workbook stay, but lose the
  // rows of the same files and specimens. Errors as read_table().
  std::string without_lines(const std::set<std::int64_t>& lines) const;
};

// Those of the `names` below `folder` that can be read as tables of images or specimens. Rows may
// also mean names that no longer exist. `chosen` is the rule for the labels of the images whose
// names begin with `start`.
std::vector<MemberTable> tables_of_members(const std::filesystem::path& folder,
                                           const std::set<std::string>& names,
                                           const std::string& start = "",
                                           const LabelRule& chosen = {});

}  // namespace frag::workbench
