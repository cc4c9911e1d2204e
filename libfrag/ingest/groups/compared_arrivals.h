// SPDX-License-Identifier: Apache-2.0
//
// Compares the new images of a dataset with the stored ones, and with each other.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libfrag/audit/resemblances.h"
#include "libfrag/ingest/groups/next_source.h"

namespace frag {

// Decodes every source once, on all cores, if any has new pixels. Adds to `notes` what it could not
// compare. Errc::io; Errc::interrupted.
Resemblances compare_arrivals(const DatasetFolder& old, const std::vector<NextSource>& next,
                              const SourceScan& scan, std::int64_t whole_bytes, Sought sought,
                              std::vector<std::string>& notes);

}  // namespace frag
