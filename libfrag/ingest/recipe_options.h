// SPDX-License-Identifier: Apache-2.0
//
// A recipe from the command line: a TOML file, and one option per key, which overrides the file.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "frag/cut.h"
#include "libfrag/cli/command.h"
#include "libfrag/dataset/recipe/recipe.h"

namespace frag {

struct RecipeOptions {
  // Adds --recipe and one option per key: min_detail becomes --min-detail. This object must outlive
  // `command`.
  // `defaults` are what its help shows instead of the usual ones.
  void add_to(cli::Command& command, const std::map<std::string, std::string>& defaults = {});

  std::string file;           // path of the recipe file; empty: none
  std::vector<KeyText> keys;  // keys given on the command line
};

}  // namespace frag
