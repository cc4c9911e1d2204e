// SPDX-License-Identifier: Apache-2.0
//
// Decides whether the classes are the names of folders, or come from other labels. Thread-safe.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "libfrag/ingest/survey/label_source.h"
#include "libfrag/ingest/survey/proposal.h"

namespace frag {

// The classes that the images would get from the names of their folders.
struct FolderClasses {
  std::vector<std::string> images;  // without masks, thumbnails and figures; sorted
  std::vector<Proposal> readings;   // complete `labels` proposals; none if no level has classes
  std::map<std::string, std::string> class_of;  // each image's class under the first reading
  bool differ_by_counter = false;  // the classes differ only by a counter, as day1 and day2
  std::string unpaired_masks{};    // a message on masks that were left out; empty if none were
};

enum class Likelier { folders, either, source };

// Whether all class folders but one are small and named like figures, as doc/ next to src/.
bool has_only_figures_besides(const FolderClasses& folders);
// Whether the folders can be classes: at least two, not images/ or splits, and not one per image.
bool may_be_classes(const FolderClasses& folders);
// Whether the class folders are named like splits, as trainpatches and valpatches. "train" without
// a "test" or "val" does not count: it may be a vehicle, and "training" a treatment.
bool are_named_as_splits(const FolderClasses& folders);

Likelier weigh_source(const std::filesystem::path& folder, const LabelSource& source,
                      const FolderClasses& folders);

}  // namespace frag
