// SPDX-License-Identifier: Apache-2.0
//
// The size of a folder of features, and how it is kept small. Other programs may use the folder
// meanwhile: they compute again what they miss.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

namespace frag {

// For usual_features_folder(): FRAG_FEATURES_GIB, or 20 GiB. Errc::usage if that is no number.
std::uint64_t feature_cache_limit();

struct CachedEncoder {
  std::string digest, name;
  std::uint64_t bytes = 0;
};
// By digest; empty if `root` does not exist.
std::vector<CachedEncoder> cached_encoders(const std::filesystem::path& root);

// Removes the least recently used features until the others take at most `most_bytes`, but none
// that were used at `since` or later. Returns the bytes that it removed.
std::uint64_t trim_features(const std::filesystem::path& root, std::uint64_t most_bytes,
                            std::chrono::system_clock::time_point since);

}  // namespace frag
