// SPDX-License-Identifier: Apache-2.0
//
// The cells of an Excel workbook (Office Open XML), unpacked by libarchive and parsed by pugixml.
// A formula gives its stored result or kFormulaWithoutResult, a number has at most 15 digits and
// ignores its display format, and merged cells repeat their value downwards. Nothing here is
// recursive, so the depth of the XML needs no limit. Pure functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace frag {

// Limits for a whole workbook: of its unpacked XML and of its cells' text, of its cells including
// the empty ones left of a filled one, and of its sheets. xml_size.h limits each sheet.
inline constexpr std::size_t kMaxWorkbookBytes = std::size_t{1} << 28;
inline constexpr std::size_t kMaxWorkbookCells = std::size_t{1} << 24;
inline constexpr std::size_t kMaxWorkbookSheets = 1024;

struct SheetRow {
  std::int64_t line = 0;  // the row's number in the sheet, from 1
  std::vector<std::string> cells;
};

struct Sheet {
  std::string name;
  bool hidden = false;
  std::vector<SheetRow> rows;  // ascending; empty ones may be missing
};

// Reads the sheets of the xlsx file `bytes` in the order of their tabs. With `with_units`, a number
// gets the words or percent sign of its display format, as in "10 nM". Errc::bad_input naming
// `name` if it is another kind of ZIP file, is damaged, or exceeds a limit.
std::vector<Sheet> read_workbook(std::string_view bytes, const std::string& name,
                                 bool with_units = false);

}  // namespace frag
