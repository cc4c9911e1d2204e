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
  // For the key `labels`: none if there is no level of classes, two if that is ambiguous.
  std::vector<Proposal> readings;
  std::string doubt;                 // about a reading that is possible, but unlikely
  std::vector<std::string> splits;   // as datasets name them, sorted
  std::vector<Proposal> unlabelled;  // for the key `exclude`: folders without the classes
  bool are_counted = false;          // the classes of the first reading are like day1 and day2
};

// As split_named(), but also of a name with other words, such as "seg_train".
std::optional<std::string> split_of_folder(const std::string& name);
// An expression for such folders, which captures their split.
std::string capture_of_splits(const std::set<std::string>& folders);

// `names` are the sorted paths of the images. If any `classes` are given, only a level with one of
// them can have the classes. Without `takes_splits`, folders of splits mean nothing.
FolderLevels find_folder_levels(const std::vector<std::string>& names,
                                const std::vector<std::string>& classes = {},
                                bool takes_splits = true);

}  // namespace frag
