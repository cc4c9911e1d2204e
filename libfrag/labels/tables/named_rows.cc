// SPDX-License-Identifier: Apache-2.0
#include "libfrag/labels/tables/named_rows.h"

#include <algorithm>

#include "libfrag/base/csv_cell.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"
#include "libfrag/base/unicode.h"
#include "libfrag/labels/tables/table_file.h"

namespace frag {

NamedRows::NamedRows(const std::filesystem::path& file, const Row& required, const Row& further) {
  const auto rate = [&](std::span<const std::string> row) {
    const auto is_in_row = [&](const std::string& title) {
      return std::ranges::find(row, title, without_case) != row.end();
    };
    return std::ranges::all_of(required, is_in_row) ? kCompleteHeader : 0;
  };
  const auto take = [&](const CsvRow& row) {
    if (titles_.empty() && rate(row.fields) == 0)
      refuse_line(file.string(), row.line, "it needs the columns " + join(required, " and "));
    (titles_.empty() ? titles_ : rows.emplace_back()).assign(row.fields.begin(), row.fields.end());
  };
  if (std::filesystem::exists(file)) {
    read_table(read_file(file, kMaxTableBytes), file.string(), {rate}, take);
  } else {
    titles_ = required;
  }
  for (const std::string& title : titles_) keys_.push_back(without_case(title));
  for (const std::string& title : further) {
    if (column(title) == keys_.size()) keys_.push_back(titles_.emplace_back(title));
  }
  for (Row& row : rows) row.resize(titles_.size());
}

std::size_t NamedRows::column(std::string_view title) const {
  return static_cast<std::size_t>(std::ranges::find(keys_, title) - keys_.begin());
}

void NamedRows::write(const std::filesystem::path& file) const {
  std::string text;
  const auto add_line = [&](const Row& row) {
    for (const std::string& one : row) text += csv_cell(one) + (&one == &row.back() ? '\n' : ',');
  };
  add_line(titles_);
  std::ranges::for_each(rows, add_line);
  write_file_atomic(file, text);
}

}  // namespace frag
