// SPDX-License-Identifier: Apache-2.0
//
// Deletes the features of withdrawn images. Other programs may use the folder meanwhile.
#pragma once

#include <cstdint>
#include <filesystem>

#include "libfrag/dataset/versions.h"

namespace frag {

struct DeletedFeatures {
  std::uint64_t withdrawn = 0;  // files
  std::uint64_t unmarked = 0;   // files that do not say whose they are: damaged, or of 0.3.0
  bool kept_unmarked = false;
};

// Reads the header of every file below `root` that was written `since`. Unmarked files are deleted
// only in the usual folder, which is a cache. Errc::io.
DeletedFeatures delete_withdrawn_features(
    const std::filesystem::path& root, const Marks& marks,
    std::filesystem::file_time_type since = std::filesystem::file_time_type::min());

// The same for what the folder has gained since the last call with these marks. For readers
// of mirrors: what fails is only noted.
void heed_in_feature_cache(const Marks& marks, const std::filesystem::path& root);

}  // namespace frag
