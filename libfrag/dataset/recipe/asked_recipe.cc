// SPDX-License-Identifier: Apache-2.0
#include "libfrag/dataset/recipe/asked_recipe.h"

#include <algorithm>
#include <utility>

#include "libfrag/base/text.h"
#include "libfrag/dataset/recipe/recipe_toml.h"

namespace frag {
namespace {

bool is_auto_tile(const TomlEntry& entry) {
  return entry.key == "tile" && entry.value.scalar == kAutoTile;
}

}  // namespace

AskedRecipe::AskedRecipe(const std::filesystem::path& file, std::vector<KeyText> keys)
    : name_(file.string()),
      file_(file.empty() ? TomlValue() : read_recipe_toml(file)),
      keys_(std::move(keys)) {
  provisional();  // throws if it is invalid
}

AskedRecipe AskedRecipe::of_toml(std::string_view toml) {
  AskedRecipe asked({}, {});
  asked.name_ = "the recipe";
  asked.file_ = parse_toml(toml, asked.name_);
  return asked;
}

bool AskedRecipe::states(std::string_view key) const {
  return file_.find(key) != nullptr ||
         std::ranges::any_of(keys_, [key](const KeyText& one) { return one.first == key; });
}

AskedRecipe AskedRecipe::with(std::span<const KeyText> keys) const {
  AskedRecipe more = *this;
  more.keys_.insert(more.keys_.begin(), keys.begin(), keys.end());
  return more;
}

bool AskedRecipe::has_auto_tile() const {
  bool is_auto = std::ranges::any_of(file_.table, is_auto_tile);
  for (const auto& [name, text] : keys_) {
    if (name == "tile") is_auto = text == kAutoTile;
  }
  return is_auto;
}

Recipe AskedRecipe::with_tile(std::int64_t tile) const {
  std::vector<KeyText> keys = keys_;
  std::int64_t of_file = tile;  // the final one, because the file's stride is compared with it
  for (auto& [name, text] : keys) {
    if (name != "tile") continue;
    if (text == kAutoTile) text = std::to_string(tile);
    of_file = parse_integer(text).value_or(tile);
  }
  TomlValue file = file_;
  for (TomlEntry& entry : file.table) {
    if (!is_auto_tile(entry)) continue;
    entry.value.kind = TomlValue::Kind::number;
    entry.value.scalar = of_file;
  }
  return with_keys(recipe_from_toml(file, name_), keys);
}

}  // namespace frag
