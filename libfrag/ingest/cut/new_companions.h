// SPDX-License-Identifier: Apache-2.0
//
// Keeps thumbnails, masks and what systems leave behind out of a dataset that has none of them.
#pragma once

#include <filesystem>
#include <set>
#include <string>
#include <vector>
#include "libfrag/ingest/cut/revision.h"

namespace frag {

// The names of such files in `scan`. Adds a note for each kind.
std::set<std::string> new_companions(const Catalog& dataset, const Revision& known,
                                     const std::filesystem::path& images, const SourceScan& scan,

                                     std::vector<std::string>& notes);

}  // namespace frag
