// SPDX-License-Identifier: Apache-2.0
//
// Reads a table as people save it: CSV in several encodings, JSON lines or an Excel workbook, with
// titles above its header and with empty rows. The first bytes decide the format, not the name.
// Pure functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "libfrag/labels/tables/csv.h"
#include "libfrag/labels/tables/xlsx.h"

namespace frag {

// The largest table file that is read. A million rows with long paths are well below it.
inline constexpr std::uint64_t kMaxTableBytes = std::uint64_t{1} << 31;
// The header is sought among this many rows at the top of a table.
inline constexpr std::size_t kMaxHeaderRows = 100;
// The least rating of a row that names all required columns.
inline constexpr int kCompleteHeader = 100;

struct TableSearch {
  // Rates from 0 up how much a row looks like the header. The first best row is the header.
  std::function<int(std::span<const std::string>)> rate;
  std::string sheet{};  // the sheet to read; empty: the first visible one with a complete header
  // Accepts a table without a complete header if its first row names an image. It gets the titles
  // path and class, or with more columns path, column2, column3 and so on.
  bool may_lack_header = false;
};

// Calls `take` for the header, then for each row below it that is not empty; all have the same
// number of fields. Returns notes for people on what was guessed or skipped. Errc::bad_input with
// `name` for other formats, and as require_utf8(), read_workbook(), read_json_lines() and
// read_csv_rows().
std::vector<std::string> read_table(std::string_view bytes, const std::string& name,
                                    const TableSearch& search,
                                    const std::function<void(const CsvRow&)>& take);

// Reads all cells without seeking a header, and returns the possible readings: one with all sheets
// of a workbook, or for a text one sheet per separator that works. Errors as read_table().
std::vector<std::vector<Sheet>> read_sheets(std::string_view bytes, const std::string& name);

}  // namespace frag
