// SPDX-License-Identifier: Apache-2.0
//
// TOML as a tree of values that know their position in the file, for error messages. The only
// reader of recipes, settings, jobs and sweeps. Values and pure functions; thread-safe.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "libfrag/base/error.h"
#include "libfrag/base/json.h"

namespace frag {

struct TomlPlace {
  std::shared_ptr<const std::string> file;
  std::uint32_t line = 0, column = 0;

  std::string by_line() const;    // "fit.toml:3"
  std::string by_column() const;  // "fit.toml:3:7"
};

struct TomlEntry;

struct TomlValue {
  enum class Kind { text, number, truth, list, table, time };

  Kind kind = Kind::table;
  Json scalar;                   // of a string, number or boolean; otherwise null
  std::vector<TomlValue> list;   // of a list
  std::vector<TomlEntry> table;  // of a table, in file order
  TomlPlace place;

  bool is_table() const { return kind == Kind::table; }
  bool is_list() const { return kind == Kind::list; }
  bool is_text_or_number() const { return kind == Kind::text || kind == Kind::number; }
  // nullptr if this is not a table or has no such key.
  const TomlEntry* find(std::string_view key) const;
};

struct TomlEntry {
  std::string key;
  TomlPlace place;  // position of the key
  TomlValue value;
};

// Invalid TOML: Errc::bad_input, "fit.toml:3: what is wrong".
class TomlError : public Error {
 public:
  TomlError(TomlPlace place, const std::string& problem);
  const TomlPlace& place() const { return place_; }
  const std::string& problem() const { return problem_; }

 private:
  TomlPlace place_;
  std::string problem_;
};

// The table in `text`; `name` is used in messages.
TomlValue parse_toml(std::string_view text, const std::string& name);

// Integers of at least 0 become unsigned, as in the JSON parser. Errc::usage for dates and times.
Json to_json(const TomlValue& value);

// `unknown key "prot"; did you mean port?`, or a list of the known keys.
std::string unknown_key(const std::string& key, const std::vector<std::string>& known);

}  // namespace frag
