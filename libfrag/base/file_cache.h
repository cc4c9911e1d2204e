// SPDX-License-Identifier: Apache-2.0
//
// A size-limited disk cache of source files by SHA-256, so that a run of many rounds downloads each
// source once. Several processes may share the folder; they add up its size in a
// file, so the time to keep a file does not grow with the cache. Thread-safe.
#pragma once

#include <cstdint>
#include <deque>
#include <filesystem>
#include <functional>
#include <mutex>
#include <optional>
#include <string>

namespace frag {

// Default folder: $XDG_CACHE_HOME/libfrag/sources, or ~/.cache/libfrag/sources.
std::filesystem::path usual_cache_folder();
inline constexpr std::uint64_t kUsualCacheBytes = std::uint64_t{20} << 30;

class FileCache {
 public:
  // All files except the newest take at most `most_bytes` in total. Files whose names do not
  // begin with a digest are neither counted nor removed.
  FileCache(std::filesystem::path folder, std::uint64_t most_bytes);

  // Path of the file with that digest, if it is cached; `extension` (".jpg") is part of its name.
  // Counts as a use: the least recently used file is evicted first.
  std::optional<std::filesystem::path> find(const std::string& sha256,
                                            const std::string& extension) const;

  // Where to write a file before keep(): a unique name in the same file system, also if several
  // hosts share it.
  std::filesystem::path place_for(const std::string& sha256) const;
  // Moves a complete file from place_for() into the cache and returns its path. Evicts others if
  // needed.
  std::filesystem::path keep(const std::filesystem::path& file, const std::string& sha256,
                             const std::string& extension);
  // Removes a damaged file.
  void drop(const std::filesystem::path& file) const;
  // Removes the files for whose SHA-256 this returns true. Errc::io.
  void drop_withdrawn(const std::function<bool(const std::string&)>& is_withdrawn) const;

  std::uint64_t most_bytes() const { return most_bytes_; }
  // How many files it has looked at to learn the size of the folder.
  std::uint64_t examined() const;

 private:
  struct Kept {
    std::filesystem::file_time_type used;
    std::uint64_t bytes = 0;
    std::string name;
  };

  std::filesystem::path path_of(const std::string& sha256, const std::string& extension) const;
  std::uint64_t count_files();
  std::uint64_t make_room(std::uint64_t total, const std::filesystem::path& newest);

  const std::filesystem::path folder_;
  const std::uint64_t most_bytes_;
  const std::string owner_;  // part of the names of unfinished files

  mutable std::mutex mutex_;  // guards all below
  std::deque<Kept> oldest_;   // of the last count, least recently used first
  std::uint64_t keeps_until_count_ = 0;
  bool alone_ = false;                  // the shared total was out of reach the last time
  std::optional<std::uint64_t> total_;  // as this process last knew it
  std::uint64_t examined_ = 0;
};

}  // namespace frag
