// SPDX-License-Identifier: Apache-2.0
//
// What a survey of a folder is asked about labels, and what it answers. Values.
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
  // Keys that make no recipe yet, such as masks without their values; see take_open_keys().
  std::vector<KeyText> stated{};
  bool trains = false;  // readings are commands of `auto`, which needs two classes
  bool only_folders = false;
  std::size_t most_masks = SIZE_MAX;  // whose values are read

  bool states(std::string_view key) const;
  std::string value_of(std::string_view key) const;  // empty if it is not stated
  bool wants_masks() const { return states("values") || states("blank"); }
  bool wants_objects() const { return value_of("objects") == "true"; }
  bool wants_regions() const {
    return masks == MaskSearch::always || wants_masks() || states("rest") || wants_objects();
  }
};

struct FolderSurvey {
  std::vector<Proposal> proposals;  // at most one for each key
  std::vector<std::string> notes;
  std::string problem;             // what is unclear; empty if nothing is
  std::vector<Proposal> readings;  // what the user can then choose from
  bool has_other_labels = false;   // the proposals or readings are not those of folders alone
  bool leaves_folders = false;     // and the folders would have given classes
  bool lacks_masks = false;        // the problem is that MaskSearch::always has found none

  std::vector<KeyText> keys() const;
  // Errc::bad_input if there is a problem (Errc::usage if it lacks masks), as a question with an
  // answer for each reading. None repeats an option that is `given`, as in " --tile 8".
  void require_clear(const std::string& given, const std::string& command = {}) const;
};

}  // namespace frag
