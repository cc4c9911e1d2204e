// SPDX-License-Identifier: Apache-2.0
//
// Builds the tars of a dataset's new version from the images and masks that an older copy has, and
// fetches only the others. Thread-safe.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "libfrag/dataset/folder.h"
#include "libfrag/fetch/file_transfer.h"

namespace frag {

class ShardPatcher {
 public:
  // `wanted` is the new version, and `old` the local copy. Both must outlive this object.
  ShardPatcher(const Catalog& wanted, const DatasetFolder& old);

  // Returns how many bytes of `shard` write() need not download; 0 if write() cannot build it.
  std::uint64_t local_bytes(const Shard& shard) const;

  // Builds a shard with local_bytes() > 0 at `path`, resuming a partial file. Does not verify the
  // whole shard. `step` gets the size of each downloaded file. Errors as FileTransfer::fetch().
  void write(const Shard& shard, const std::filesystem::path& path, FileTransfer& transfer,
             const std::function<void(std::uint64_t)>& step) const;

 private:
  std::string read_local(const SourceFile& file) const;

  const DatasetFolder& old_;
  std::map<std::string, std::uint32_t> local_;  // a source of `old`, by SHA-256 of its files
  // For each tar that can be built, by its name: its files in their order.
  std::map<std::string, std::vector<SourceFile>> members_;
};

}  // namespace frag
