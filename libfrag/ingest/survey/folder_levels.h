// SPDX-License-Identifier: Apache-2.0
//
// Finds which level of folders has the classes, and which the splits, from paths alone.
// docs/reference/survey.md states the rules. Pure function.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "libfrag/ingest/survey/proposal.h"

namespace frag {

struct FolderLevels {
  // Proposals for `labels`: none if no level of folders has classes, two if that is ambiguous.
  std::vector<Proposal> readings;
  std::string doubt;                 // a note on another, unlikely level of classes; may be empty
  std::vector<std::string> splits;   // the splits that folders name, in standard spelling; sorted
  std::vector<Proposal> unlabelled;  // `exclude` proposals for splits without class folders
  bool differ_by_counter =
      false;  // the first reading's classes differ only by a counter: day1, day2
};

// The split that a folder's name means, also among other words: "train" for "seg_train".
std::optional<std::string> split_of_folder(const std::string& name);
// A regular expression that matches the names of these split folders, with a capture `split`.
std::string capture_of_splits(const std::set<std::string>& folders);

// Finds the levels of classes and splits in `names`, the sorted paths of the images. Known
// `classes` select the level that has one of them. Without `takes_splits`, no split is proposed.
FolderLevels find_folder_levels(const std::vector<std::string>& names,
                                const std::vector<std::string>& classes = {},
                                bool takes_splits = true);

}  // namespace frag
