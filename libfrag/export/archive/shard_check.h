// SPDX-License-Identifier: Apache-2.0
//
// Checks that a shard is still what was written: member by member, with the damaged range of bytes.
//
// Pure functions of the files; thread-safe.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libfrag/base/file.h"
#include "libfrag/export/archive/shard_index.h"

namespace frag {

// One defect of a file. `member` is the part that is damaged (a tar member, a source's name), empty
// for the file as a whole. The damage lies in bytes [first, end); both are 0 if no range is known.
struct Damage {
  std::string file;
  std::string member;
  std::uint64_t first = 0;
  std::uint64_t end = 0;
  std::string problem;

  bool operator==(const Damage&) const = default;
};

struct ShardReport {
  std::uint64_t members = 0;  // members checked
  std::string sha256;         // of the whole file; empty if it was not computed
  std::vector<Damage> damage;
};

enum class PixelCheck {
  skip,
  decode,  // compare raw and PNG members with the digest in their KEY.json
};

// Compares a shard with its index: the digest of every member, and every byte between members with
// the tar that these members give. `name` is used in the report. Disk errors throw.
ShardReport check_shard(const FileReader& shard, const std::string& name,
                        const std::vector<ShardEntry>& index, PixelCheck pixels = PixelCheck::skip);

// Checks a shard without an index, by the structure of the tar and the pixel digests in the
// KEY.json members. A JPEG is decoded and compared with the digest of its file.
ShardReport check_lone_shard(const FileReader& shard, const std::string& name);

}  // namespace frag
