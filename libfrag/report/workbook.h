// SPDX-License-Identifier: Apache-2.0
//
// Tables as a workbook for Excel (Office Open XML), which reads the same in every language.
#pragma once

#include <span>
#include <string>
#include <vector>

namespace frag {

// With the header.
inline constexpr std::size_t kMostSheetRows = 1 << 20;

struct CsvSheet {
  std::string name;  // up to 31 letters
  std::string csv;   // as csv_line() writes it, with a header
};

// The bytes of the file. Numbers become numbers, except in columns of names, such as "image",
// "specimen" and "class". Errc::usage if a sheet is too large for Excel; Errc::io.
std::string workbook_of(std::span<const CsvSheet> sheets);

}  // namespace frag
