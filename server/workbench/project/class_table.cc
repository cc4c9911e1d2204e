// SPDX-License-Identifier: Apache-2.0
#include "server/workbench/project/class_table.h"

#include <algorithm>
#include <cstdlib>
#include <utility>

#include "libfrag/base/text.h"
#include "libfrag/http/message.h"

namespace frag::workbench {
namespace {

constexpr std::int64_t kMostMaskValue = 254;

// A removed class keeps its value with a minus, because a mask that is away may still have it.
bool is_in_use(const std::string& cell) {
  return !cell.empty() && !cell.starts_with('-');
}

const char* title_of_own(const std::string& own) {
  return own == kOwnPixels ? "value" : "sorted";
}

}  // namespace

ClassTable::ClassTable(Project& project)
    : project_(project),
      lock_(project.lock()),
      file_(project.work() / kClassTable),
      table_(file_, {"class"}, {"colour", "sorted", "value"}) {}

void ClassTable::keep() {
  project_.claim();
  table_.write(file_);
}

std::int64_t ClassTable::next_in(const char* title, std::int64_t first) const {
  for (const NamedRows::Row& row : table_.rows) {
    if (const auto number = parse_integer(table_.cell(row, title)))
      first = std::max(first, std::abs(*number) + 1);
  }
  return first;
}

NamedRows::Row& ClassTable::row_of(const std::string& name) {
  for (NamedRows::Row& row : table_.rows) {
    if (table_.cell(row, "class") == name) return row;
  }
  const std::int64_t colour = next_in("colour", 0);
  NamedRows::Row& row = table_.add_row();
  table_.cell(row, "class") = name;
  table_.cell(row, "colour") = std::to_string(colour);
  return row;
}

Json ClassTable::colours(const std::vector<std::string>& names) {
  Json all = Json::object();
  for (const std::string& name : names)
    all[name] = parse_integer(table_.cell(row_of(name), "colour")).value_or(-1);
  return all;
}

std::vector<std::string> ClassTable::named(const std::string& own) const {
  std::vector<std::string> names;
  for (const NamedRows::Row& row : table_.rows) {
    if (is_in_use(table_.cell(row, title_of_own(own)))) names.push_back(table_.cell(row, "class"));
  }
  return names;
}

std::map<std::string, std::uint8_t> ClassTable::values() const {
  std::map<std::string, std::uint8_t> values;
  for (const NamedRows::Row& row : table_.rows) {
    const std::string &name = table_.cell(row, "class"), &cell = table_.cell(row, "value");
    if (!is_in_use(cell)) continue;
    const std::int64_t value = parse_integer(cell).value_or(0);
    if (value < 1 || value > kMostMaskValue)
      throw Error(Errc::bad_input,
                  file_.string() + ": the value of " + in_quotes(name) + " must be 1 to 254");
    values[name] = static_cast<std::uint8_t>(value);
  }
  return values;
}

void ClassTable::add(const std::string& own, const std::string& name) {
  std::string& cell = table_.cell(row_of(name), title_of_own(own));
  if (is_in_use(cell)) return;
  std::int64_t number = own == kOwnPixels ? next_in("value", 1) : 1;
  if (const auto removed = parse_integer(cell)) number = -*removed;
  if (number > kMostMaskValue) throw Error(Errc::bad_input, "strokes can have up to 254 classes");
  cell = std::to_string(number);
  keep();
}

void ClassTable::remove(const std::string& own, const std::string& name) {
  if (std::string& cell = table_.cell(row_of(name), title_of_own(own)); is_in_use(cell))
    cell = own == kOwnPixels ? "-" + cell : "";
  keep();
}

void ClassTable::rename(const std::string& own, const std::string& from, const std::string& to) {
  const char* const title = title_of_own(own);
  const NamedRows::Row before = row_of(from);
  const std::size_t rows = table_.rows.size();
  NamedRows::Row& row = row_of(to);
  if (own == kOwnPixels && from != to && !table_.cell(row, title).empty())
    throw http::HttpError(409,
                          "there is a class " + in_quotes(to) + " already; choose another name");
  if (table_.rows.size() > rows) {  // it takes the place of the old one, and so its key
    table_.cell(row, "colour") = table_.cell(before, "colour");
    NamedRows::Row& old = row_of(from);
    std::swap(row, old);
  }
  table_.cell(row_of(from), title).clear();
  table_.cell(row_of(to), title) = own == kOwnPixels ? table_.cell(before, title) : "1";
  if (table_.rows.size() > rows) {  // the old name is last now, and must not keep the same colour
    NamedRows::Row& old = table_.rows.back();
    table_.cell(old, "colour") = std::to_string(next_in("colour", 0));
    if (table_.cell(old, "sorted").empty() && table_.cell(old, "value").empty())
      table_.rows.pop_back();
  }
  keep();
}

}  // namespace frag::workbench
