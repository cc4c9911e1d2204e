// SPDX-License-Identifier: Apache-2.0
//
// Writes tables as an Excel workbook (Office Open XML), which reads the same in every locale.
#pragma once

#include <span>
#include <string>
#include <vector>

namespace frag {

// Excel's limit on the rows of a sheet, including the header.
inline constexpr std::size_t kMostSheetRows = 1 << 20;

struct CsvSheet {
  std::string name;  // of the tab; at most 31 characters
  std::string csv;   // as csv_line() writes it, with a header
};

// Returns the bytes of an xlsx file with `sheets`. Numeric cells become numbers, except in columns
// of names, such as "specimen". Errc::usage if a sheet is too large for Excel; Errc::io.
std::string workbook_of(std::span<const CsvSheet> sheets);

}  // namespace frag
