// SPDX-License-Identifier: Apache-2.0
//
// Reads the blocks of a TIFF file for any number of threads. Keeps up to 16 libtiff handles and
// 32 MiB of decoded blocks for later reads. Private to libfrag/image. Thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <utility>
#include <vector>

#include "libfrag/image/formats/tiff_block.h"

namespace frag {

class TiffBlockReader {
 public:
  using Block = std::shared_ptr<const TiffBlock>;

  explicit TiffBlockReader(TiffBytes bytes) : bytes_(std::move(bytes)) {}

  const TiffBytes& bytes() const { return bytes_; }
  // True if a block decoded so far had extra bytes after its JPEG data, and so may be damaged.
  bool doubtful() const { return doubtful_; }

  // Call describe_directory(), decode_block() and require_all_blocks() with a pooled handle. With
  // `keep`, the decoded block is cached for later reads.
  TiffDirectory describe(std::uint64_t offset);
  Block block(const TiffDirectory& directory, std::int64_t number, bool keep);
  void require_complete(const TiffDirectory& directory);

 private:
  using Key = std::pair<std::uint64_t, std::int64_t>;  // directory's offset, block's number
  using Recent = std::list<std::pair<Key, Block>>;

  std::unique_ptr<TiffHandle> take(std::uint64_t offset);
  void give_back(std::unique_ptr<TiffHandle> handle);
  Block recall(const Key& key);
  void remember(const Key& key, const Block& block);

  const TiffBytes bytes_;
  std::atomic<bool> doubtful_ = false;
  // Guards the members below. In `handles_` and `recent_`, the most recently used entry is last.
  std::mutex mutex_;
  std::vector<std::unique_ptr<TiffHandle>> handles_;
  Recent recent_;
  std::map<Key, Recent::iterator> places_;
  std::size_t kept_bytes_ = 0;
};

}  // namespace frag
