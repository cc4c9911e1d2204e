// SPDX-License-Identifier: Apache-2.0
#include "libfrag/base/formats/toml.h"

#include <toml++/toml.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "libfrag/base/text.h"

namespace frag {
namespace {

using File = std::shared_ptr<const std::string>;

TomlPlace place_of(const toml::source_region& region, const File& file) {
  return {file, region.begin.line, region.begin.column};
}

// toml++ limits how deeply values nest, but not how many parts a dotted key has; freeing such a
// table would overflow the stack. So keys are measured before it reads them.
constexpr int kMostKeyDots = 16;

// The end of the string that begins at `at`, or of its line if it is not closed there.
std::size_t end_of_string(std::string_view text, std::size_t at) {
  const char quote = text[at];
  const std::string three(3, quote);
  if (text.substr(at, 3) == three) {
    for (at += 3; at < text.size() && text.substr(at, 3) != three; ++at) {
      if (quote == '"' && text[at] == '\\') ++at;
    }
    return std::min(at + 3, text.size());
  }
  for (++at; at < text.size() && text[at] != quote && text[at] != '\n'; ++at) {
    if (quote == '"' && text[at] == '\\') ++at;
  }
  return std::min(at + 1, text.size());
}

void require_short_keys(std::string_view text, const File& file) {
  int dots = 0;  // in the key or number that is being read
  for (std::size_t at = 0; at < text.size();) {
    const char letter = text[at];
    if (letter == '"' || letter == '\'') {
      at = end_of_string(text, at);
      continue;
    }
    if (letter == '#') at = std::min(text.find('\n', at), text.size() - 1);
    if (std::string_view("=,[]{}#\n").find(letter) != std::string_view::npos) dots = 0;
    if (letter == '.' && ++dots > kMostKeyDots) {
      const auto line =
          std::count(text.begin(), text.begin() + static_cast<std::ptrdiff_t>(at), '\n');
      throw TomlError({file, static_cast<std::uint32_t>(line + 1), 1},
                      "a key has more than " + std::to_string(kMostKeyDots + 1) + " parts");
    }
    ++at;
  }
}

Json whole_number(std::int64_t value) {
  return value < 0 ? Json(value) : Json(static_cast<std::uint64_t>(value));
}

TomlValue value_of(const toml::node& node, const File& file, std::size_t depth = 0);

// toml++ iterates alphabetically, so entries are sorted back into file order.
std::vector<TomlEntry> entries_of(const toml::table& table, const File& file, std::size_t depth) {
  std::vector<TomlEntry> entries;
  for (const auto& [key, node] : table) {
    entries.push_back(
        {std::string(key.str()), place_of(key.source(), file), value_of(node, file, depth)});
  }
  std::sort(entries.begin(), entries.end(), [](const TomlEntry& a, const TomlEntry& b) {
    return std::tie(a.place.line, a.place.column) < std::tie(b.place.line, b.place.column);
  });
  return entries;
}

TomlValue value_of(const toml::node& node, const File& file, std::size_t depth) {
  using Kind = TomlValue::Kind;
  TomlValue value;
  value.place = place_of(node.source(), file);
  if (depth > kMostJsonDepth)
    throw TomlError(value.place,
                    "more than " + std::to_string(kMostJsonDepth) + " levels of nesting");
  value.kind = Kind::time;
  const auto take = [&value](Kind kind, Json scalar) {
    value.kind = kind;
    value.scalar = std::move(scalar);
  };
  if (const auto* text = node.as_string()) take(Kind::text, text->get());
  if (const auto* whole = node.as_integer()) take(Kind::number, whole_number(whole->get()));
  if (const auto* real = node.as_floating_point()) take(Kind::number, real->get());
  if (const auto* truth = node.as_boolean()) take(Kind::truth, truth->get());
  if (const auto* list = node.as_array()) {
    value.kind = Kind::list;
    for (const toml::node& item : *list) value.list.push_back(value_of(item, file, depth + 1));
  }
  if (const auto* table = node.as_table()) {
    value.kind = Kind::table;
    value.table = entries_of(*table, file, depth + 1);
  }
  return value;
}

}  // namespace

std::string TomlPlace::by_line() const {
  return *file + ":" + std::to_string(line);
}

std::string TomlPlace::by_column() const {
  return by_line() + ":" + std::to_string(column);
}

const TomlEntry* TomlValue::find(std::string_view key) const {
  const auto found = std::find_if(table.begin(), table.end(),
                                  [key](const TomlEntry& entry) { return entry.key == key; });
  return found == table.end() ? nullptr : &*found;
}

TomlError::TomlError(TomlPlace place, const std::string& problem)
    : Error(Errc::bad_input, place.by_line() + ": " + problem),
      place_(std::move(place)),
      problem_(problem) {}

TomlValue parse_toml(std::string_view text, const std::string& name) {
  const auto file = std::make_shared<const std::string>(name);
  require_short_keys(text, file);
  try {
    return value_of(toml::parse(text, std::string_view(name)), file);
  } catch (const toml::parse_error& error) {
    throw TomlError(place_of(error.source(), file), std::string(error.description()));
  }
}

Json to_json(const TomlValue& value) {
  switch (value.kind) {
    case TomlValue::Kind::list: {
      Json list = Json::array();
      for (const TomlValue& item : value.list) list.push_back(to_json(item));
      return list;
    }
    case TomlValue::Kind::table: {
      Json object = Json::object();
      for (const TomlEntry& entry : value.table) object[entry.key] = to_json(entry.value);
      return object;
    }
    case TomlValue::Kind::time:
      throw Error(Errc::usage, "dates and times are not supported; write the value as a string");
    default:
      return value.scalar;
  }
}

std::string unknown_key(const std::string& key, const std::vector<std::string>& known) {
  const auto meant = nearest(key, known);
  return "unknown key \"" + key + "\"" +
         (meant ? "; did you mean " + *meant + "?" : "; the keys are " + join(known, ", "));
}

}  // namespace frag
