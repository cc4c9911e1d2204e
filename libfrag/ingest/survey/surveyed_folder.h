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
  std::vector<KeyText> defaults{};     // for keys that neither `keys` nor a table of images states
  std::optional<SurveyScope> scope{};  // nullopt: no survey; the recipe is taken literally
  // An existing dataset that the images join, if any. The keys that its survey chose are kept.
  std::filesystem::path dataset{};
  std::string command{};  // the command line of `auto`, to which an answer adds options; or empty
};

// The survey request for a cut or a plan. Errc::usage if an archive is to be used in place.
FolderRequest folder_request_of(const CutRequest& request);

// Returns notes on what a new survey would choose or ask for the images of a dataset with the
// recipe `its`, for example after a table of patients was added. Errors as survey_folder().
std::vector<std::string> notes_on_later_layout(const std::filesystem::path& images,
                                               const Recipe& its, std::span<const KeyText> stated,
                                               const UnusedScope& scope);

class SurveyedFolder {
 public:
  // Runs the survey. Errors as AskedRecipe, GivenImages, survey_folder() and require_clear().
  explicit SurveyedFolder(const FolderRequest& request);

  const std::filesystem::path& images() const { return images_.folder(); }
  // The keys that the user has stated, and the request's defaults. Paths are relative to images().
  const std::vector<KeyText>& stated_keys() const { return keys_; }
  const FolderSurvey& survey() const { return survey_; }
  // The recipe of the stated keys and all proposals of the survey.
  const AskedRecipe& recipe() const { return recipe_; }
  // Whether the labels are masks or annotations whose classes were left to the survey.
  bool has_completed_labels() const { return has_completed_labels_; }
  // Whether any splits in the labels come from the survey, and not from the user.
  bool has_chosen_splits() const;

  // Notes on the archive, the labels and the survey. They do not mention the proposals.
  const std::vector<std::string>& notes() const { return notes_; }
  // Returns a note for each proposal of the survey, followed by notes().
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
