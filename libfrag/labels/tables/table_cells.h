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

// A class or a group: tidy_cell(), and "1" for "1.0" and "1,00".
std::string name_in_cell(std::string_view cell);

// Whether a tidy cell is empty, or is what R, pandas, databases or spreadsheets write for no value.
bool is_missing_value(std::string_view cell);

// "NA" for "'NA": an apostrophe before a missing value makes it a name. Other cells stay.
std::string without_text_mark(const std::string& cell);

// `name` with an apostrophe before it if a spreadsheet or name_in_cell() would change it, as they
// do with 007, 1.10, 3-1, MARCH1 and NA.
std::string marked_as_text(const std::string& name);
// The inverse, for a cell that may have been edited. Empty for a missing value.
std::string exact_name(std::string_view cell);

// The same for a cell that says why an image is not used. Empty also for FALSE, no, 0 and the like.
std::string reason_in_cell(std::string_view cell);

// Whether the cell ends in the extension of an image.
bool is_image_name(std::string_view cell);

// A number with a decimal point or comma. nullopt also for "1,000", which has two meanings.
std::optional<double> number_in_cell(std::string_view cell);

}  // namespace frag
