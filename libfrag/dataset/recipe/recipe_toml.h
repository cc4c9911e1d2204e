// SPDX-License-Identifier: Apache-2.0
//
// A recipe to and from TOML; recipe.h reads whole files. Pure functions; thread-safe.
#pragma once

#include <filesystem>
#include <string>

#include "libfrag/base/formats/toml.h"
#include "libfrag/dataset/recipe/recipe.h"

namespace frag {

// The two steps of read_recipe(), with its errors. `name` is used in messages.
TomlValue read_recipe_toml(const std::filesystem::path& path);
Recipe recipe_from_toml(const TomlValue& file, const std::string& name);

// A file with every key, from which parse_recipe() makes `recipe` again.
std::string to_toml(const Recipe& recipe);
// A file with only these keys, which are not checked.
std::string keys_to_toml(Json keys);

}  // namespace frag
