// SPDX-License-Identifier: Apache-2.0
//
// Determines how much of an interrupted cut can be reused: the part of its journal that matches the
// images, their labels, the options and the stored bytes.
#pragma once

#include <span>
#include <vector>

#include "libfrag/ingest/store/journal.h"
#include "libfrag/ingest/store/staging.h"
#include "libfrag/labels/labels.h"

namespace frag {

// Returns the reusable journal entries of `staging`, in the order of `jobs` (the entries of each
// image file under `rule`). `begin` is the position at which this cut's store starts. Stored bytes
// are read again and compared with their digests; anything else in the store is removed. Empty if
// there is nothing to resume.
JournalState accept_journal(const Staging& staging, const Json& title,
                            const std::vector<std::span<const LabelledFile>>& jobs,
                            const LabelRule& rule, const StorePosition& begin);

}  // namespace frag
