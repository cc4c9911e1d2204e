// SPDX-License-Identifier: Apache-2.0
//
// Keeps thumbnails, masks and system files out of an update, if the dataset has none of that kind.
#pragma once

#include <filesystem>
#include <set>
#include <string>
#include <vector>
#include "libfrag/ingest/cut/revision.h"

namespace frag {

// Returns the new files in `scan` to leave out: thumbnails, masks and system files, if the dataset
// has none of that kind. Adds a note for each kind.
std::set<std::string> new_companions(const Catalog& dataset, const Revision& known,
                                     const std::filesystem::path& images, const SourceScan& scan,

                                     std::vector<std::string>& notes);

}  // namespace frag
