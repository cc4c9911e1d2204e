// SPDX-License-Identifier: Apache-2.0
//
// Decoded sources of one or several datasets in one bounded cache.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <future>
#include <list>
#include <memory>
#include <mutex>
#include <optional>
#include <unordered_map>

#include "libfrag/dataset/source_store.h"
#include "libfrag/image/image.h"

namespace frag {

// A source's pixels: all of them, or access by region. In a cache of masks, its mask instead.
struct DecodedSource {
  std::optional<Image> whole;
  std::optional<SourcePixels> by_region;
  std::optional<LabelImage> mask{};
  ObjectMap objects{};

  std::size_t memory() const {
    return whole ? whole->memory() : mask ? mask->memory() + objects.memory() : 0;
  }
};

// Reads all pixels, unless the store reads the source by region. Errors as in
// SourceStore::open_source() and decode_source().
std::shared_ptr<const DecodedSource> read_source(const SourceStore& store, std::uint32_t source);

// Thread-safe. A source requested by several threads at once is decoded once.
class SourceCache {
 public:
  using Load = std::function<std::shared_ptr<const DecodedSource>()>;

  static constexpr std::size_t kDefaultBytes = std::size_t{2} << 30;

  // Holds at most `bytes` of pixels, but always the newest source.
  explicit SourceCache(std::size_t bytes) : bytes_(bytes) {}

  // A unique key per source and dataset; `dataset` is the dataset's number among those that share
  // the cache.
  static std::uint64_t key(std::uint32_t dataset, std::uint32_t source) {
    return std::uint64_t{dataset} << 32 | source;
  }

  // The pixels for `key`, from `load` if they are not cached. An exception from `load` reaches all
  // waiting callers, and the next call tries again.
  std::shared_ptr<const DecodedSource> get(std::uint64_t key, const Load& load);

  struct Stats {
    std::size_t limit = 0, bytes = 0, sources = 0;
    std::uint64_t hits = 0, misses = 0;
  };
  Stats stats() const;
  std::size_t limit() const { return bytes_; }

 private:
  struct Entry {
    std::shared_future<std::shared_ptr<const DecodedSource>> decoded;
    std::list<std::uint64_t>::iterator use;
    std::size_t bytes = 0;
    bool ready = false;
  };

  std::shared_ptr<const DecodedSource> fill(
      std::uint64_t key, const Load& load,
      std::promise<std::shared_ptr<const DecodedSource>>& promise);
  void evict();

  const std::size_t bytes_;

  mutable std::mutex mutex_;  // guards everything below
  std::unordered_map<std::uint64_t, Entry> entries_;
  std::list<std::uint64_t> uses_;  // most recent first
  std::size_t held_bytes_ = 0;
  std::uint64_t hits_ = 0, misses_ = 0;
};

}  // namespace frag
