// SPDX-License-Identifier: Apache-2.0
//
// Which column of a table has which meaning: by the names in its header, or as the recipe says.
// Names are compared without letter case, spaces and punctuation. Pure functions.
#pragma once

#include <array>
#include <cstddef>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "libfrag/dataset/recipe/label_rule.h"
#include "libfrag/labels/tables/csv.h"

namespace frag {

// The meanings that a column can have, in the order of kColumnRoles.
enum class ColumnRole { path, class_name, group, split, page, x, y, w, h, mpp };

struct ColumnSearch {
  std::map<std::string, std::string> named{};    // the user's column title for each role
  ColumnRole required = ColumnRole::class_name;  // the column needed besides the path
  bool guess_group = true;                       // a column such as patient may be the group
  std::vector<std::string> not_groups{};         // titles that are not guessed to be the group
};

class TableColumns {
 public:
  TableColumns(std::span<const std::string> header, const ColumnSearch& search);

  // How much the row looks like a header; at least kCompleteHeader if it has all required columns.
  int rating() const { return rating_; }
  // Why this header cannot be used, and what to do; empty if it can.
  const std::string& problem() const { return problem_; }

  std::optional<std::size_t> index_of(ColumnRole role) const {
    return at_.at(static_cast<std::size_t>(role));
  }
  // The cell of `row` in the column with this role; empty if no column has the role.
  const std::string& cell(const CsvRow& row, ColumnRole role) const;
  // The columns that together give this role, if named as in "site+patient"; empty for one column.
  const std::vector<std::size_t>& parts_of(ColumnRole role) const {
    return parts_.at(static_cast<std::size_t>(role));
  }
  // Errc::bad_input naming the table `name` if a used cell of `row` is a formula without a result.
  void require_results(const CsvRow& row, const std::string& name) const;
  // Whether this role's column was guessed from a synonym, such as "label" for the class.
  bool is_guessed(ColumnRole role) const { return guessed_.at(static_cast<std::size_t>(role)); }
  // Whether the column has a role, or is one of ColumnSearch::not_groups and so must not get one.
  bool is_used(std::size_t index) const;

 private:
  void take(std::size_t role, const std::string& title, bool exact);
  void find(std::size_t role, const ColumnSearch& search);
  void take_parts(ColumnRole role, const ColumnSearch& search);
  void require(ColumnRole role, const ColumnSearch& search);

  std::vector<std::string> titles_;
  std::vector<std::string> not_groups_;
  std::vector<std::string> keys_;  // column_key() of each title
  std::array<std::optional<std::size_t>, kColumnRoles.size()> at_{};
  std::array<bool, kColumnRoles.size()> guessed_{};
  std::array<std::vector<std::size_t>, kColumnRoles.size()> parts_{};
  int rating_ = 0;
  std::string problem_;
};

// Drops case, spaces and punctuation to compare titles: "caseid" for "Case ID" and "case_id".
std::string column_key(const std::string& title);

// The index in `header` of the column `titles`, or of each one in a sum such as "site+patient".
// Empty unless each occurs exactly once.
std::vector<std::size_t> columns_named(std::span<const std::string> header,
                                       const std::string& titles);

// Whether a column with this title usually names patients, animals or specimens.
bool is_title_of_groups(const std::string& title);

}  // namespace frag
