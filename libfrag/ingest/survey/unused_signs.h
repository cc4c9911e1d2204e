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
  // Also search the tables next to the folder, and offer --groups as an answer. If false, all
  // answers are keys of a recipe.
  bool is_local = false;
  bool takes_table = true;  // use a table without asking if it only adds the specimens
};

struct LabelledFolder {
  const std::filesystem::path& path;
  const std::vector<std::string>& files;  // all files of the folder, sorted
  const AskedRecipe& asked;
  const LabelScope& scope;
  const Recipe& recipe;                      // including the survey's proposals
  const std::vector<LabelledFile>& sources;  // as `recipe` finds them; at least one
};

// If the labels ignore folders of splits or a table of specimens or splits, sets a problem and its
// readings in `found`. A table that only adds specimens may be proposed as the labels instead.
void ask_about_unused(const LabelledFolder& folder, const UnusedScope& scope, FolderSurvey& found);

}  // namespace frag
