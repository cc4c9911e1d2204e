// SPDX-License-Identifier: Apache-2.0
//
// The request for the survey of a folder's labels, and the survey's result. Values.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "libfrag/dataset/recipe/asked_recipe.h"
#include "libfrag/ingest/survey/proposal.h"

namespace frag {

enum class MaskSearch {
  never,
  without_classes,  // masks and outlines count unless folders give the images classes
  always,
};

// How the survey looks for labels besides the names of folders.
struct LabelScope {
  MaskSearch masks = MaskSearch::without_classes;
  // Stated keys that the survey must complete, such as masks without values; see take_open_keys().
  std::vector<KeyText> stated{};
  bool trains = false;  // the survey is for `auto`: it needs two classes, and offers its options
  bool only_folders = false;
  std::size_t most_masks = SIZE_MAX;  // the most masks to read for their values

  bool states(std::string_view key) const;
  std::string value_of(std::string_view key) const;  // the last value in `stated`; "" if none
  bool wants_masks() const { return states("values") || states("blank"); }
  bool wants_objects() const { return value_of("objects") == "true"; }
  bool wants_regions() const {
    return masks == MaskSearch::always || wants_masks() || states("rest") || wants_objects();
  }
};

struct FolderSurvey {
  std::vector<Proposal> proposals;  // at most one for each key
  std::vector<std::string> notes;
  std::string problem;             // what is unclear about the labels; empty if nothing is
  std::vector<Proposal> readings;  // the answers to `problem` that the user can choose from
  bool has_other_labels = false;   // the proposals or readings use other labels than the folders
  bool leaves_folders = false;     // other labels won although the folders would have given classes
  bool lacks_masks = false;        // the problem is that MaskSearch::always has found none

  std::vector<KeyText> keys() const;
  // Throws `problem`, if any, as a question with an answer per reading: Errc::bad_input, or
  // Errc::usage if `lacks_masks`. No answer repeats an option in `given`, such as " --tile 8".
  void require_clear(const std::string& given, const std::string& command = {}) const;
};

}  // namespace frag
