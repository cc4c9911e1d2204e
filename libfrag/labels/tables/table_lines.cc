// SPDX-License-Identifier: Apache-2.0
#include "libfrag/labels/tables/table_lines.h"

#include <re2/re2.h>

#include <algorithm>
#include <map>

#include "libfrag/base/json.h"
#include "libfrag/base/text.h"
#include "libfrag/labels/tables/table_cells.h"

namespace frag {
namespace {

constexpr std::size_t kMostJsonLineBytes = std::size_t{16} << 20;
constexpr std::size_t kMostLineCells = 1024;

std::string cell_of_json(const Json& value) {
  const auto plain = [](const Json& one) {
    return one.is_string() ? one.get<std::string>() : json_text(one);
  };
  if (value.is_null()) return {};
  if (!value.is_array()) return plain(value);
  std::vector<std::string> items;
  for (const Json& item : value) items.push_back(plain(item));
  return join(items, "|");
}

void for_each_json_line(std::string_view text, const std::string& name,
                        const std::function<void(std::int64_t, const Json&)>& take) {
  for (std::int64_t number = 1; !text.empty(); ++number) {
    const std::string_view line = trimmed(take_first_line(text));
    if (line.empty()) continue;
    if (line.size() > kMostJsonLineBytes) {
      refuse_line(name, number,
                  "the line has more than " + format_bytes(kMostJsonLineBytes) +
                      "; keep only paths and labels in the table");
    }
    if (!line.starts_with('{') || !line.ends_with('}'))
      refuse_line(name, number, "the line is no whole JSON object; write one object in each line");
    take(number, parse_json(line, name + ":" + std::to_string(number)));
  }
}

}  // namespace

std::string_view take_first_line(std::string_view& text) {
  const std::string_view line = text.substr(0, text.find_first_of("\r\n"));
  text.remove_prefix(line.size());
  if (!text.empty()) text.remove_prefix(text.starts_with("\r\n") ? 2 : 1);
  return line;
}

bool starts_like_json_lines(std::string_view text) {
  static const RE2 kStart(R"(^[\s\[]*\{\s*")");
  return RE2::PartialMatch(std::string(text.substr(0, 256)), kStart);
}

void read_json_lines(std::string_view text, const std::string& name,
                     const std::function<void(const CsvRow&)>& take) {
  std::vector<std::string> cells;
  std::map<std::string, std::size_t> column_of;
  for_each_json_line(text, name, [&](std::int64_t line, const Json& object) {
    for (const auto& item : object.items()) {
      if (column_of.emplace(item.key(), cells.size()).second) cells.push_back(item.key());
    }
    if (cells.size() > kMostLineCells) {
      refuse_line(name, line,
                  "there are more than " + count_of(kMostLineCells, "key") +
                      "; write a line for each image, with the keys path and class");
    }
  });
  take({1, cells});
  for_each_json_line(text, name, [&](std::int64_t line, const Json& object) {
    std::ranges::fill(cells, std::string());
    for (const auto& item : object.items())
      cells[column_of.at(item.key())] = cell_of_json(item.value());
    take({line, cells});
  });
}

std::vector<std::string> cells_of_list_line(std::string_view line) {
  line = trimmed(line);
  std::vector<std::string> cells;
  for (std::string_view rest = line; !rest.empty() && cells.size() < kMostLineCells;) {
    const std::string_view word = rest.substr(0, rest.find_first_of(" \t"));
    rest.remove_prefix(word.size());
    if (!cells.empty()) {
      cells.emplace_back(word);
    } else if (rest.empty() || is_image_name(word)) {
      cells.emplace_back(line.substr(0, line.size() - rest.size()));
    }
    rest = trimmed(rest);
  }
  return cells;
}

}  // namespace frag
