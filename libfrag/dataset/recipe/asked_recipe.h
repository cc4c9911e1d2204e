// SPDX-License-Identifier: Apache-2.0
//
// A recipe as a user gave it: a file and keys, in which the tile may be "auto". A Recipe always has
// a number; ingest/survey/auto_tile.h chooses it. Immutable; thread-safe.
#pragma once

#include <cstdint>
#include <filesystem>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "libfrag/base/formats/toml.h"
#include "libfrag/dataset/recipe/recipe.h"

namespace frag {

inline constexpr const char* kAutoTile = "auto";

class AskedRecipe {
 public:
  // Arguments and errors as make_recipe().
  AskedRecipe(const std::filesystem::path& file, std::vector<KeyText> keys);
  // Of the text of a file.
  static AskedRecipe of_toml(std::string_view toml);

  // Whether the file or the keys set this key.
  bool states(std::string_view key) const;
  // The same with more keys, which overrule the file but not the other keys.
  AskedRecipe with(std::span<const KeyText> keys) const;
  bool has_auto_tile() const;
  // The recipe as if the user had written `tile` for "auto". Errors as make_recipe().
  Recipe with_tile(std::int64_t tile) const;
  // The same with the default tile.
  Recipe provisional() const { return with_tile(Recipe().tile); }

 private:
  std::string name_;
  TomlValue file_;
  std::vector<KeyText> keys_;
};

// The second step of make_recipe(): sets `keys` over `recipe`.
Recipe with_keys(Recipe recipe, std::span<const KeyText> keys);

}  // namespace frag
