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
  // Reads the TOML `file`, unless the path is empty; `keys` override it. Errors as make_recipe().
  AskedRecipe(const std::filesystem::path& file, std::vector<KeyText> keys);
  // Parses the text of a recipe file. Its keys are checked later, by with_tile().
  static AskedRecipe of_toml(std::string_view toml);

  // Whether the user has set `key`, in the recipe file or as a separate key.
  bool states(std::string_view key) const;
  // A copy with `keys` added. They override the recipe file, but not the keys that it already has.
  AskedRecipe with(std::span<const KeyText> keys) const;
  bool has_auto_tile() const;
  // The recipe as if the user had written `tile` for "auto". Errors as make_recipe().
  Recipe with_tile(std::int64_t tile) const;
  // The recipe with the default tile size in place of "auto".
  Recipe provisional() const { return with_tile(Recipe().tile); }

 private:
  std::string name_;
  TomlValue file_;
  std::vector<KeyText> keys_;
};

// Returns `recipe` with `keys` set over it and validated: the second step of make_recipe().
Recipe with_keys(Recipe recipe, std::span<const KeyText> keys);

}  // namespace frag
