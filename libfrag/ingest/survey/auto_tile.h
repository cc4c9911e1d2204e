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
  std::string reason{};  // for its tile; empty if the user gave a number
  bool is_forced =
      false;  // a few small images make the tile less than half of what the others allow

  // Puts "tile auto is 64 px: REASON" first in `notes`, if there is a reason.
  template <class Note>
  void explain(std::vector<Note>& notes) const {
    if (reason.empty()) return;
    notes.emplace(notes.begin(), "tile auto is " + std::to_string(recipe.tile) + " px: " + reason);
  }
};

// The recipe for the surveyed images; equal images give equal tiles. Errc::usage if the recipe's
// other keys do not allow the tile.
SettledRecipe settle_recipe(const AskedRecipe& asked, const Survey& survey);
// The same for sources of one size.
SettledRecipe settle_recipe(const AskedRecipe& asked, std::int64_t width, std::int64_t height);
// Surveys `images` only if needed. If `grown` is a dataset, "auto" is its tile.
SettledRecipe settle_recipe(const AskedRecipe& asked, const std::filesystem::path& images,
                            const std::filesystem::path& grown = {});

}  // namespace frag
