// SPDX-License-Identifier: Apache-2.0
//
// The survey for `frag cut` and `frag plan`, which apply it only on request.
#pragma once

#include <string>
#include <vector>

#include "frag/cut.h"
#include "libfrag/dataset/recipe/asked_recipe.h"
#include "libfrag/ingest/groups/earlier_groups.h"
#include "libfrag/ingest/survey/given_images.h"

namespace frag {

class SurveyedCut {
 public:
  // `request.dataset` is empty for a plan. Errors as AskedRecipe, GivenImages, survey_folder() and,
  // with `request.survey`, FolderSurvey::require_clear().
  explicit SurveyedCut(const CutRequest& request);

  const std::filesystem::path& images() const { return images_.folder(); }
  const AskedRecipe& recipe() const { return recipe_; }
  // What was applied, and what was only found.
  const std::vector<std::string>& notes() const { return notes_; }

  // With `request.survey`, gives the new dataset the groups of survey_groups(), and updates
  // `result`. Errc::bad_input if they are too few for its splits.
  void group_sources(const CutRequest& request, CutResult& result) const;

 private:
  void survey_new(const CutRequest& request, const std::vector<KeyText>& open);
  void follow_dataset(const CutRequest& request);
  std::string note_on_lost_groups(const CutRequest& request) const;

  AskedRecipe recipe_;
  GivenImages images_;
  std::vector<std::string> notes_;
  EarlierGroups earlier_;
  bool is_new_ = true;
};

}  // namespace frag
