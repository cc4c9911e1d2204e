// SPDX-License-Identifier: Apache-2.0
#include "libfrag/labels/tables/table_groups.h"

#include <algorithm>
#include <set>
#include <string_view>

#include "libfrag/base/text.h"
#include "libfrag/labels/tables/csv.h"

namespace frag {
namespace {

std::string rows_without_group(std::size_t count, std::size_t all) {
  return format_count(count) + " of " + count_of(all, "row") + (count == 1 ? " has" : " have") +
         " no group";
}

// The first row has a group, no group is written twice in a row, and no split contradicts.
bool looks_like_merged_groups(const std::vector<LabelRow>& rows) {
  const LabelRow* head = nullptr;
  for (const LabelRow& row : rows) {
    if (row.path.empty()) continue;
    if (!row.group.empty()) {
      if (head != nullptr && head->group == row.group && head->path != row.path) return false;
      head = &row;
    } else if (head == nullptr || (!row.split.empty() && row.split != head->split)) {
      return false;
    }
  }
  return true;
}

}  // namespace

std::string both_lines(const LabelRow& a, const LabelRow& b) {
  return "lines " + std::to_string(std::min(a.line, b.line)) + " and " +
         std::to_string(std::max(a.line, b.line));
}

std::string repeat_groups_downwards(std::vector<LabelRow>& rows) {
  const auto is_open = [](const LabelRow& row) { return row.group.empty() && !row.says_no_group; };
  if (std::none_of(rows.begin(), rows.end(), is_open) || !looks_like_merged_groups(rows)) return {};
  std::set<std::string_view> grouped;  // files
  for (const LabelRow& row : rows) {
    if (!row.group.empty()) grouped.insert(row.path);
  }
  std::size_t filled = 0;
  std::string above;
  std::string example;
  for (LabelRow& row : rows) {
    if (!is_open(row)) {
      above = row.group;
    } else if (!above.empty() && !row.class_name.empty() && !grouped.contains(row.path)) {
      row.group = above;
      if (filled++ == 0) example = in_quotes(above) + " for " + row.path;
    }
  }
  if (filled == 0) return {};
  return rows_without_group(filled, rows.size()) +
         "; as in merged cells, the group above is used (" + example +
         "); write NA for an image that is its own group";
}

// Pages and boxes of a file look similar, so they are in different splits only if the table says
// so.
void share_group_of_file(std::span<LabelRow> rows, const std::string& name) {
  const LabelRow* stated = nullptr;
  const LabelRow* other = nullptr;
  for (const LabelRow& row : rows) {
    if (row.group.empty()) continue;
    if (stated == nullptr) stated = &row;
    if (row.group != stated->group) other = &row;
  }
  if (stated == nullptr) return;
  for (LabelRow& row : rows) {
    if (!row.group.empty()) continue;
    if (other != nullptr) {
      refuse_line(name, row.line,
                  "the group is empty, and " + both_lines(*stated, *other) + " give " + row.path +
                      " two different groups; give this row a group");
    }
    row.group = stated->group;
  }
}

std::string note_on_empty_groups(const std::vector<LabelRow>& rows) {
  const auto is_empty = [](const LabelRow& row) { return row.group.empty(); };
  const auto first = std::find_if(rows.begin(), rows.end(), is_empty);
  if (first == rows.end()) return {};
  const auto count = static_cast<std::size_t>(std::count_if(first, rows.end(), is_empty));
  return rows_without_group(count, rows.size()) + ", for example line " +
         std::to_string(first->line) +
         "; each such image is its own group and may be split from its patient; fill in the cells";
}

}  // namespace frag
