// SPDX-License-Identifier: Apache-2.0
#include "trainer/automatic/model_folder.h"

#include <string>

#include "libfrag/base/error.h"
#include "libfrag/base/file.h"
#include "trainer/automatic/preparing_types.h"
#include "trainer/runs/run_folder.h"

namespace frag::trainer {

void check_model_folder(const std::filesystem::path& model, bool force) {
  namespace fs = std::filesystem;
  const auto refuse = [&](const std::string& problem) {
    throw Error(Errc::usage, model.string() + " " + problem);
  };
  if (!fs::exists(model)) return;
  if (!fs::is_directory(model)) refuse("is a file; give -o a new folder");
  if (fs::exists(model / kRunFile)) refuse("holds a training run; give -o a new folder");
  if (fs::exists(model / kModelRecord)) {
    if (fs::exists(model / kModelWeights) && !force)
      refuse("holds a classifier; give -o a new folder, or add --force to replace it");
    return;
  }
  // An interrupted run has left its recipe, which begins with a comment of ours.
  const fs::path recipe = model / kModelRecipe;
  const bool has_own_recipe =
      fs::is_regular_file(recipe) && read_file(recipe).starts_with(kRecipeTitle);
  for (const std::string name : {kModelWeights, kModelHeldOut, kModelReport, kModelRecipe}) {
    if (fs::exists(model / name) && (name != kModelRecipe || !has_own_recipe))
      refuse("has a file " + name + " that auto would replace; give -o a new folder");
  }
}

}  // namespace frag::trainer
