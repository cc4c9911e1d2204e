// SPDX-License-Identifier: Apache-2.0
//
// Takes the files that no source needs any more out of a dataset's store.
#pragma once

#include <filesystem>

#include "libfrag/dataset/folder.h"

namespace frag {

// `tables` begin with the shards of `old`; their other shards are in the folder `staging`. Drops
// the shards that no source uses, and writes those that are used in part again, into `staging`.
// Afterwards, `staging` has every shard of `tables` that `old` lacks, under a name that `old` does
// not use for other bytes. Errc::bad_input if a stored file is damaged; Errc::io;
// Errc::interrupted.
void repack_store(const DatasetFolder& old, const std::filesystem::path& staging, Tables& tables);

}  // namespace frag
