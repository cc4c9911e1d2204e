// SPDX-License-Identifier: Apache-2.0
//
// From a folder and what its user has stated to a recipe: looks at the files, and decides or asks.
// `cut`, `plan`, `auto` and all that call them begin here.
#pragma once

#include <filesystem>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "frag/cut.h"
#include "libfrag/ingest/survey/folder_survey.h"
#include "libfrag/ingest/survey/given_images.h"

namespace frag {

struct FolderRequest {
  std::filesystem::path images;  // a folder or an archive
  std::filesystem::path recipe{};
  std::vector<KeyText> keys{};
  std::vector<KeyText> defaults{};  // for the keys that neither those nor a table of images state
  std::optional<SurveyScope> scope{};  // absent: the recipe is taken literally
  // A dataset that the images join. It keeps what the survey of its first images has chosen.
  std::filesystem::path dataset{};
  std::string command{};  // of `auto`, which the answers to a question complete
};

// For a plan, `request.dataset` is empty. Errc::usage if an archive is to be used in place.
FolderRequest folder_request_of(const CutRequest& request);

// What a survey would now choose or ask for the images of a dataset with the recipe `its`, for
// example because a table of patients has joined them. Errors as survey_folder().
std::vector<std::string> notes_on_later_layout(const std::filesystem::path& images,
                                               const Recipe& its, std::span<const KeyText> stated,
                                               const UnusedScope& scope);

class SurveyedFolder {
 public:
  // Errors as AskedRecipe, GivenImages, survey_folder() and FolderSurvey::require_clear().
  explicit SurveyedFolder(const FolderRequest& request);

  const std::filesystem::path& images() const { return images_.folder(); }
  // The user's, with paths that count from images().
  const std::vector<KeyText>& stated_keys() const { return keys_; }
  const FolderSurvey& survey() const { return survey_; }
  // The stated keys with all proposals.
  const AskedRecipe& recipe() const { return recipe_; }
  // Whether the labels are masks or annotations whose classes were left to the survey.
  bool has_completed_labels() const { return has_completed_labels_; }
  // Whether any splits in the labels come from the survey, and not from the user.
  bool has_chosen_splits() const;

  // Without the proposals.
  const std::vector<std::string>& notes() const { return notes_; }
  // Those, after one for each proposal.
  std::vector<std::string> all_notes() const;

 private:
  void survey_new(const FolderRequest& request);
  void follow_dataset(const FolderRequest& request);

  AskedRecipe recipe_;
  GivenImages images_;
  std::vector<KeyText> keys_;
  std::vector<std::string> notes_;
  FolderSurvey survey_;
  bool has_completed_labels_ = false;
};

}  // namespace frag
