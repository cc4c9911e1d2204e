// SPDX-License-Identifier: Apache-2.0
//
// A recipe to and from TOML; recipe.h reads whole files. Pure functions; thread-safe.
#pragma once

#include <filesystem>
#include <string>

#include "libfrag/base/formats/toml.h"
#include "libfrag/dataset/recipe/recipe.h"

namespace frag {

// The two steps of read_recipe(), with its errors: parse the file, then make a validated Recipe of
// it. `name` stands for the file in messages.
TomlValue read_recipe_toml(const std::filesystem::path& path);
Recipe recipe_from_toml(const TomlValue& file, const std::string& name);

// The TOML text of all keys of `recipe`, from which parse_recipe() makes the same recipe.
std::string to_toml(const Recipe& recipe);
// The TOML text of a recipe with only the keys of this JSON object, which are not validated.
std::string keys_to_toml(Json keys);

}  // namespace frag
