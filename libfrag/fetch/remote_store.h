// SPDX-License-Identifier: Apache-2.0
//
// A SourceStore on mirrors: source files are fetched on demand and kept in a FileCache. A
// request for one also brings its neighbours in the store that will be needed.
//
// Thread-safe; a file requested by several threads is fetched once.
#pragma once

#include <atomic>
#include <condition_variable>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <thread>
#include <vector>

#include "libfrag/base/file_cache.h"
#include "libfrag/dataset/source_store.h"
#include "libfrag/fetch/file_transfer.h"
#include "libfrag/fetch/neighbours.h"

namespace frag {

class RemoteStore : public SourceStore {
 public:
  // Both must outlive this object. `cancelled` as in FileTransfer.
  RemoteStore(const Mirrors& mirrors, FileCache& cache, std::function<bool()> cancelled = {});

  const Catalog& catalog() const override { return mirrors_.catalog(); }
  void heed_withdrawals() const override { mirrors_.withdrawals().heed(); }

  // Throws the errors of FileTransfer::fetch too.
  SourcePixels open_source(std::uint32_t source) const override;
  std::string read_mask_file(std::uint32_t source) const override;

  // The files of some sources, with their masks, that are not cached yet.
  struct Missing {
    std::uint64_t files = 0, bytes = 0;
  };
  Missing missing(std::span<const std::uint32_t> sources) const;

  std::uint64_t fetched_bytes() const { return transfer_.bytes(); }
  std::vector<std::string> notes() const { return transfer_.notes(); }

 private:
  friend class SourcePrefetch;
  using Cancelled = FileTransfer::Cancelled;

  // An image or a mask, and its name in the cache. That of a mask begins with the digest of its
  // image too, so that a withdrawal deletes both.
  struct Stored {
    SourceFile file;
    std::string digest, suffix;

    std::string name() const { return digest + suffix; }
  };
  // The image of source s has the number 2 s, and its mask 2 s + 1.
  Stored stored(std::uint32_t number) const;
  std::vector<std::uint32_t> uncached(std::span<const std::uint32_t> sources) const;

  template <class Use>
  auto use_file(const Stored& wanted, const Use& use) const;
  ImageFile open(const Source& row, const std::filesystem::path& path) const;
  std::filesystem::path file_of(const Stored& wanted) const;
  std::optional<std::filesystem::path> find_intact(const Stored& one) const;
  std::filesystem::path fetch(const std::vector<Stored>& files, const Stored& wanted,
                              const Cancelled& cancelled) const;
  std::vector<Stored> claim_neighbours(const Stored& wanted) const;
  void release(const Stored& one, bool intact) const;

  void expect(std::span<const std::uint32_t> sources) const;
  void expect_all_if_limited() const;
  void prefetch(const Cancelled& cancelled) const;

  const Mirrors& mirrors_;
  FileCache& cache_;
  mutable FileTransfer transfer_;

  mutable std::mutex open_mutex_;  // guards the last file that several sources share
  mutable std::optional<ImageFile> open_;
  mutable std::filesystem::path open_path_;

  mutable std::mutex mutex_;  // guards all below
  mutable std::condition_variable released_;
  mutable std::set<std::string> under_way_;  // by their names in the cache
  mutable Neighbours expected_;              // files that will be needed and were not asked for yet
  mutable int prefetches_ = 0;
  mutable bool expects_all_ = false;
  mutable std::set<std::string> checked_;  // files whose digest this process has verified
};

// Fetches sources in the background during its lifetime.
class SourcePrefetch {
 public:
  // `store` must outlive this object.
  SourcePrefetch(const RemoteStore& store, std::span<const std::uint32_t> sources);
  ~SourcePrefetch();
  SourcePrefetch(const SourcePrefetch&) = delete;
  SourcePrefetch& operator=(const SourcePrefetch&) = delete;

 private:
  const RemoteStore& store_;
  std::atomic<bool> done_{false};
  std::thread thread_;
};

}  // namespace frag
