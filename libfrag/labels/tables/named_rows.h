// SPDX-License-Identifier: Apache-2.0
//
// A small table that both a program and people edit. Columns are found by their titles, and those
// that the program does not know are kept. A value.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace frag {

class NamedRows {
 public:
  using Row = std::vector<std::string>;

  // Reads `file`, or starts empty if it is missing, and adds the `further` columns that it lacks.
  // Give titles in lower case. Errors as read_table(); Errc::bad_input without a `required` one.
  NamedRows(const std::filesystem::path& file, const Row& required, const Row& further = {});

  std::vector<Row> rows;

  std::string& cell(Row& row, std::string_view title) const { return row[column(title)]; }
  const std::string& cell(const Row& row, std::string_view title) const {
    return row[column(title)];
  }
  Row& add_row() { return rows.emplace_back(titles_.size()); }

  // Writes the table as CSV, atomically.
  void write(const std::filesystem::path& file) const;

 private:
  std::size_t column(std::string_view title) const;

  Row titles_, keys_;  // the titles as written, and in lower case
};

}  // namespace frag
