// SPDX-License-Identifier: Apache-2.0
//
// Writes a shard: a tar of fragments and the index of its members. Both files appear only once both
// are complete.
//
// For one thread.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "libfrag/base/digest.h"
#include "libfrag/base/file.h"
#include "libfrag/export/archive/sample_tar.h"
#include "libfrag/export/archive/shard_index.h"

namespace frag {

// A file as listed in a manifest.
struct StatedFile {
  std::string file;  // relative to the manifest's folder
  std::uint64_t bytes = 0;
  std::string sha256;

  bool operator==(const StatedFile&) const = default;
};

// Facts about a finished shard.
struct ShardSummary {
  StatedFile tar;
  StatedFile index;
  std::uint64_t fragments = 0;
  std::vector<std::uint64_t> by_class;  // fragments of each class

  bool operator==(const ShardSummary&) const = default;
};

class ShardWriter {
 public:
  // Opens FOLDER/STEM.tar and FOLDER/STEM.index.jsonl under temporary names. `classes` is the
  // number of classes.
  ShardWriter(const std::filesystem::path& folder, std::string stem, std::size_t classes);

  // `group` is the number of the first source in the fragment's group.
  void add(const EncodedFragment& fragment, std::uint64_t group, const std::string& origin = {});
  std::uint64_t fragments() const { return summary_.fragments; }
  // The tar's size in bytes if it ended after `fragment`.
  std::uint64_t bytes_with(const EncodedFragment& fragment) const;

  // Renames both files to their final names, the tar last, so that every tar has its index.
  ShardSummary finish();

 private:
  std::string stem_;
  AtomicFile tar_file_;
  AtomicFile index_file_;
  Sha256 tar_sha_;
  Sha256 index_sha_;
  TarWriter tar_;
  ShardSummary summary_;
};

}  // namespace frag
