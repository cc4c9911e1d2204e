// SPDX-License-Identifier: Apache-2.0
//
// Reads and writes recipes in TOML; every error has file, line and column.
#include "libfrag/dataset/recipe/recipe_toml.h"

#include <re2/re2.h>

#include <algorithm>

#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "libfrag/base/text.h"

namespace frag {
namespace {

constexpr const char* kAbout = "about";

[[noreturn]] void fail(const TomlPlace& place, const std::string& problem) {
  throw Error(Errc::bad_input, place.by_column() + ": " + problem);
}

// Sets the keys of a table such as [labels]; errors name their positions.
template <class Part>
void set_keys(Part& part, const TomlEntry& entry) {
  if (!entry.value.is_table())
    fail(entry.value.place, in_quotes(entry.key) + " is a table; write it as [" + entry.key + "]");
  for (const TomlEntry& one : entry.value.table) {
    try {
      set_key(part, one.key, to_json(one.value));
    } catch (const Error& error) {
      fail(one.value.place, error.what());
    }
  }
}

LabelRule label_rule_of(const TomlEntry& entry) {
  LabelRule rule;
  set_keys(rule, entry);
  try {
    rule.validate();
  } catch (const Error& error) {
    fail(entry.value.place, error.what());
  }
  return rule;
}

void take(Recipe& recipe, const RecipeKey& key, const TomlEntry& entry) {
  if (entry.key == "labels" && entry.value.is_table()) {
    recipe.labels = label_rule_of(entry);
    return;
  }
  try {
    key.set(recipe, to_json(entry.value));
  } catch (const Error& error) {
    fail(entry.value.place, std::string("\"") + key.name + "\" is invalid: " + error.what());
  }
}

// A hint if the erroneous line has a string without quotes; otherwise "".
std::string hint_on_quotes(std::string_view toml, std::size_t line) {
  const std::vector<std::string> lines = split_text(toml, '\n');
  if (line == 0 || line > lines.size()) return {};
  static const RE2 kBare(R"(\s*([\w-]+)\s*=\s*([^"'\[{\s#][^#]*?)\s*(?:#.*)?)");
  std::string key, value;
  if (!RE2::FullMatch(lines[line - 1], kBare, &key, &value)) return {};
  return "; strings need quotes: " + key + " = \"" + value + "\"";
}

// A misspelt key must be an error; otherwise its default would be used silently.
void refuse_unknown(const TomlValue& file) {
  std::vector<std::string> known{kAbout};
  for (const RecipeKey& key : recipe_keys()) known.emplace_back(key.name);
  for (const TomlEntry& entry : file.table) {
    if (std::find(known.begin(), known.end(), entry.key) == known.end())
      fail(entry.value.place, unknown_key(entry.key, known));
  }
}

TomlValue parse_with_hint(std::string_view toml, const std::string& name) {
  try {
    return parse_toml(toml, name);
  } catch (const TomlError& error) {
    fail(error.place(), error.problem() + hint_on_quotes(toml, error.place().line));
  }
}

// JSON's strings, numbers and lists of them are valid TOML, too.
std::string toml_text(const Json& value) {
  if (!value.is_object()) return value.dump();
  std::vector<std::string> entries;
  for (const auto& [key, item] : value.items())
    entries.push_back(Json(key).dump() + " = " + toml_text(item));
  return "{ " + join(entries, ", ") + " }";
}

std::string toml_lines(const Json& table) {
  std::string lines;
  for (const auto& [key, value] : table.items()) {
    if (!value.is_null()) lines += key + " = " + toml_text(value) + "\n";
  }
  return lines;
}

}  // namespace

std::string to_toml(const Recipe& recipe) {
  Json keys = to_json(recipe);
  if (recipe.stride == 0) keys.erase("stride");  // so that it follows an edited tile
  // Otherwise a cut would choose it.
  if (recipe.detail_rule().seeks_dark_foreground()) keys["field"] = name_of(recipe.field);
  return keys_to_toml(std::move(keys));
}

std::string keys_to_toml(Json keys) {
  std::string tables;
  for (const char* table : {"labels", kAbout}) {
    if (!keys.contains(table)) continue;
    tables += std::string("\n[") + table + "]\n" + toml_lines(keys[table]);
    keys.erase(table);
  }
  return toml_lines(keys) + tables;
}

TomlValue read_recipe_toml(const std::filesystem::path& path) {
  return parse_with_hint(read_file(path, 1 << 20), path.string());
}

Recipe read_recipe(const std::filesystem::path& path) {
  return recipe_from_toml(read_recipe_toml(path), path.string());
}

Recipe parse_recipe(std::string_view toml, const std::string& name) {
  return recipe_from_toml(parse_with_hint(toml, name), name);
}

Recipe recipe_from_toml(const TomlValue& file, const std::string& name) {
  Recipe recipe;
  refuse_unknown(file);
  for (const RecipeKey& key : recipe_keys()) {
    if (const TomlEntry* entry = file.find(key.name)) take(recipe, key, *entry);
  }
  if (const TomlEntry* entry = file.find(kAbout)) set_keys(recipe.about, *entry);
  try {
    recipe.validate();
  } catch (const Error& error) {
    throw Error(Errc::bad_input, name + ": " + error.what());
  }
  return recipe;
}

}  // namespace frag
