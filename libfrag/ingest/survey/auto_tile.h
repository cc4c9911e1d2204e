// SPDX-License-Identifier: Apache-2.0
//
// Turns the tile "auto" into a number. docs/reference/recipes.md states the rule.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "libfrag/dataset/recipe/asked_recipe.h"
#include "libfrag/ingest/read/survey.h"

namespace frag {

struct SettledRecipe {
  Recipe recipe;
  std::string reason{};    // why this tile size was chosen; empty if the user gave a number
  bool is_forced = false;  // a few small images have forced the tile below half its usual size

  // Puts "tile auto is 64 px: REASON" first in `notes`, if there is a reason.
  template <class Note>
  void explain(std::vector<Note>& notes) const {
    if (reason.empty()) return;
    notes.emplace(notes.begin(), "tile auto is " + std::to_string(recipe.tile) + " px: " + reason);
  }
};

// Returns `asked` with a tile size for "auto" that suits the surveyed images; equal images give
// equal tiles. Errc::usage if the recipe's other keys do not allow that tile.
SettledRecipe settle_recipe(const AskedRecipe& asked, const Survey& survey);
// Returns `asked` with a tile size for "auto" that suits sources of `width` x `height` pixels.
SettledRecipe settle_recipe(const AskedRecipe& asked, std::int64_t width, std::int64_t height);
// Returns `asked` with a size for the tile "auto": that of the dataset `grown` if it exists, or
// else one that suits a survey of `images`.
SettledRecipe settle_recipe(const AskedRecipe& asked, const std::filesystem::path& images,
                            const std::filesystem::path& grown = {});

}  // namespace frag
