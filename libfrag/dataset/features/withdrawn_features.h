// SPDX-License-Identifier: Apache-2.0
//
// Deletes the features of withdrawn images. Other programs may use the folder meanwhile.
#pragma once

#include <cstdint>
#include <filesystem>

#include "libfrag/dataset/versions.h"

namespace frag {

struct DeletedFeatures {
  std::uint64_t withdrawn = 0;  // files that were deleted because they have a withdrawn mark
  std::uint64_t unmarked = 0;   // files without marks of their source: damaged, or written by 0.3.0
  bool kept_unmarked = false;   // the files without marks were only counted, not deleted
};

// Deletes the feature files below `root` that have one of `marks` and were written at `since` or
// later. Files without marks are deleted too, but only in the default folder, a cache. Errc::io.
DeletedFeatures delete_withdrawn_features(
    const std::filesystem::path& root, const Marks& marks,
    std::filesystem::file_time_type since = std::filesystem::file_time_type::min());

// Runs delete_withdrawn_features() on the files written since the last call with these `marks`. It
// is meant for readers of mirrors, so a failure is logged and not thrown.
void heed_in_feature_cache(const Marks& marks, const std::filesystem::path& root);

}  // namespace frag
