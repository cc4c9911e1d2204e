// SPDX-License-Identifier: Apache-2.0
//
// Verifies that files are unchanged since they were written: compares a dataset, an export of frag
// pack or a single shard with its digests.
//
// Call from one thread; files and sources are checked in parallel, and results are always in the
// same order.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <vector>

#include "libfrag/base/json.h"
#include "libfrag/export/archive/shard_check.h"

namespace frag {

struct VerifyReport {
  std::string place;
  std::string kind;         // "dataset", "pack" or "shard"
  std::uint64_t files = 0;  // files compared with their digests
  std::uint64_t members =
      0;  // within them: sources of a dataset, tar members of shards, images of folders
  std::vector<Damage> damage;
  std::vector<std::string> notes;  // what could not be compared, with reasons

  std::uint64_t unfinished = 0;  // entries of `damage` that are unfinished parts of an export
  bool in_place = false;         // the dataset's images are outside its folder
  bool refused = false;          // its files are whole, and `damage` says why it cannot be used

  bool whole() const { return damage.empty(); }
};

// Verifies `place`. Damage is reported as data; Errc::not_found if there is nothing to verify,
// Errc::io if a file cannot be read. With PixelCheck::decode it also decodes every source (of a
// dataset) or every raw and PNG fragment (of an export) and compares its pixel digest. Shows a
// progress bar on a terminal.
VerifyReport verify(const std::filesystem::path& place, PixelCheck pixels = PixelCheck::skip);

Json to_json(const VerifyReport& report);
// "train-000000.tar: bytes 512 to 1023 (000000000017.png): ..."
std::string to_line(const Damage& damage);

}  // namespace frag
