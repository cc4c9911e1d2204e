// SPDX-License-Identifier: Apache-2.0
//
// Finds the tars that a user names: a folder of shards, "train-{000000..000146}.tar", or single
// files.
//
// Functions depend on the file system only; thread-safe.
#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "libfrag/export/pack_manifest.h"

namespace frag {

struct LocalShard {
  std::filesystem::path tar;
  std::filesystem::path index;               // NAME.index.jsonl next to it; empty if there is none
  std::string split;                         // from pack.json or the tar's name; empty: unknown
  std::shared_ptr<const PackManifest> pack;  // the export that it belongs to; null for other tars
  const ShardSummary* stated = nullptr;      // its entry in `pack`
};

// True if `place` names tars: a name that ends with ".tar" (or ".tar.gz", ".tgz", for which
// find_shards() explains what to do), or a folder that contains tars and is not a dataset.
bool names_shards(const std::string& place);

// All tars of all places, sorted by name, so the order of `places` does not matter. If a folder has
// a pack.json, only the tars of its export count. Errc::not_found for a missing file; Errc::usage
// for a bad pattern, a compressed tar or a tar named twice; Errc::refused for an unfinished export,
// or tars of different exports.
std::vector<LocalShard> find_shards(const std::vector<std::string>& places);

// "train", "val" or "test" for a common name of that split ("Validation", "valid"); "fold3" for
// itself; else empty.
std::string usual_split(std::string_view name);

}  // namespace frag
