// SPDX-License-Identifier: Apache-2.0
//
// Tables with a row per line that are not CSV. The text is UTF-8. Pure functions.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "libfrag/labels/tables/csv.h"

namespace frag {

// Removes the first line from `text`, and returns it without its end.
std::string_view take_first_line(std::string_view& text);

bool starts_like_json_lines(std::string_view text);

// Reads JSON lines as a table: calls `take` with all keys as the header, then for each object. A
// list becomes "a|b". Errc::bad_input with `name` and the line if that is no JSON object or exceeds
// 16 MiB, and for more than 1,024 different keys.
void read_json_lines(std::string_view text, const std::string& name,
                     const std::function<void(const CsvRow&)>& take);

// Splits a line at the blanks after an image's name: "my scan.png" and "3" for "my scan.png 3".
std::vector<std::string> cells_of_list_line(std::string_view line);

}  // namespace frag
