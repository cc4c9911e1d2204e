// SPDX-License-Identifier: Apache-2.0
//
// Finds images that only accompany others: masks, thumbnails, previews, and what programs leave
// behind. Names suggest them, and the pixels of a few decide. Thread-safe.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "libfrag/ingest/survey/proposal.h"

namespace frag {

// Removes masks, thumbnails and system files from `names`, the sorted paths of the images in
// `folder`, and returns an `exclude` proposal for each kind. Folders named like one of `classes`
// stay. Adds a note to `doubts` for a kind that its names do not separate from real images.
std::vector<Proposal> remove_companions(const std::filesystem::path& folder,
                                        std::vector<std::string>& names,
                                        const std::vector<std::string>& classes,
                                        std::vector<std::string>& doubts);

// Removes thumbnails, previews, system files and Cellpose's outputs from `names`, the sorted paths
// of unlabelled images in `folder`. Other masks stay.
void remove_byproducts(const std::filesystem::path& folder, std::vector<std::string>& names);

// Whether `doubt`, a note from remove_companions(), names `file` as its example.
inline bool is_doubt_about(const std::string& doubt, const std::string& file) {
  return doubt.starts_with("files like " + file + " are ");
}

}  // namespace frag
