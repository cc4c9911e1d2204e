// SPDX-License-Identifier: Apache-2.0
//
// What the cells of a table mean to the people who typed them. Pure functions on UTF-8.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace frag {

// Stands for a formula whose workbook does not store its result. It is a missing value.
inline constexpr const char* kFormulaWithoutResult = "#FORMULA!";

// `cell` as it looks: in normal form, without invisible characters and outer spaces, and with one
// plain space for each run of spaces, no-break spaces, tabs and line ends.
std::string tidy_cell(std::string_view cell);

// Normalises a cell that names a class or group: tidy_cell(), and "1" for "1.0" and "1,00".
std::string name_in_cell(std::string_view cell);

// Whether a tidy cell is empty, or is what R, pandas, databases or spreadsheets write for no value.
bool is_missing_value(std::string_view cell);

// Drops the apostrophe that marks a missing value as a name: "NA" for "'NA". Keeps other cells.
std::string without_text_mark(const std::string& cell);

// `name` with an apostrophe before it if a spreadsheet or name_in_cell() would change it, as they
// do with 007, 1.10, 3-1, MARCH1 and NA.
std::string marked_as_text(const std::string& name);
// The name in a cell, undoing marked_as_text() even after editing; "" for a missing value.
std::string exact_name(std::string_view cell);

// The reason in a cell that says why an image is not used; "" if it is blank, FALSE, no, 0 or such.
std::string reason_in_cell(std::string_view cell);

// Whether the cell ends in the extension of an image.
bool is_image_name(std::string_view cell);

// Parses a number with a decimal point or comma. nullopt for other text and the ambiguous "1,000".
std::optional<double> number_in_cell(std::string_view cell);

}  // namespace frag
