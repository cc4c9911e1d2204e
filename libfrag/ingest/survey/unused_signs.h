// SPDX-License-Identifier: Apache-2.0
//
// Labels can be clear and still let a test leak, if they leave folders of splits or a table of
// specimens unused. docs/reference/survey.md states the questions. Thread-safe.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "libfrag/ingest/survey/survey_terms.h"
#include "libfrag/labels/labels.h"

namespace frag {

struct UnusedScope {
  bool has_groups = false;  // the user has stated the specimens outside the recipe
  // Tables beside the folder count, and an answer may be --groups. Otherwise all answers are keys
  // of a recipe.
  bool is_local = false;
  bool takes_table = true;  // without a question, if it only adds the specimens
};

struct LabelledFolder {
  const std::filesystem::path& path;
  const std::vector<std::string>& files;  // all, sorted
  const AskedRecipe& asked;
  const LabelScope& scope;
  const Recipe& recipe;                      // with the proposals
  const std::vector<LabelledFile>& sources;  // by that recipe; at least one
};

// Gives `found` a problem with its readings, or a table as its labels if that only adds specimens.
void ask_about_unused(const LabelledFolder& folder, const UnusedScope& scope, FolderSurvey& found);

}  // namespace frag
