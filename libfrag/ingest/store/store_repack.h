// SPDX-License-Identifier: Apache-2.0
//
// Takes the files that no source needs any more out of a dataset's store.
#pragma once

#include <filesystem>

#include "libfrag/dataset/folder.h"

namespace frag {

// Drops from `tables` the shards that no source uses, and rewrites partly used ones into the folder
// `staging`. `tables` must begin with the shards of `old`, and their others lie in `staging`.
// Afterwards, `staging` has every shard that `old` lacks, under a name that `old` does not use for
// other bytes. Errc::bad_input if a stored file is damaged; Errc::io; Errc::interrupted.
void repack_store(const DatasetFolder& old, const std::filesystem::path& staging, Tables& tables);

}  // namespace frag
