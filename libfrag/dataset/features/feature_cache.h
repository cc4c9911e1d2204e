// SPDX-License-Identifier: Apache-2.0
//
// Measures a folder of cached features and trims it to a size limit. Other programs may use the
// folder meanwhile: they recompute the features that were removed.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace frag {

// The cache's limit in bytes: $FRAG_FEATURES_GIB, default 20 GiB. Errc::usage if that is invalid.
std::uint64_t feature_cache_limit();

struct CachedEncoder {
  std::string digest, name;
  std::uint64_t bytes = 0;
};
// The encoders in `root` and their sizes on disk, sorted by digest; empty if `root` does not exist.
std::vector<CachedEncoder> cached_encoders(const std::filesystem::path& root);

// Removes the least recently used features until the others take at most `most_bytes`, but none
// that were used at `since` or later. Returns the bytes that it removed.
std::uint64_t trim_features(const std::filesystem::path& root, std::uint64_t most_bytes,
                            std::chrono::system_clock::time_point since);

}  // namespace frag
