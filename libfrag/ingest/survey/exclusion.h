// SPDX-License-Identifier: Apache-2.0
//
// Proposals for the key `exclude`. Pure functions.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "libfrag/ingest/survey/proposal.h"

namespace frag {

// Proposes an `exclude` for the folders and kinds of files in `all` that have no file in `kept`;
// both are sorted. Files that differ from kept ones only by their own names stay. The evidence is
// `why` with a count and examples. Returns nullopt if nothing can be excluded.
std::optional<Proposal> exclusion_beyond(const std::vector<std::string>& all,
                                         const std::vector<std::string>& kept,
                                         const std::string& why);

// Adds an `exclude` to `reading`, a `labels` proposal by folders or paths, so that of `all` only
// those `images` stay whose class has at least two. Clears its value if under two classes remain.
void exclude_unmatched(const std::vector<std::string>& all, const std::vector<std::string>& images,
                       Proposal& reading);
// The regular expression of a `labels` proposal: its value, or the one that "folder" stands for.
std::string expression_of_reading(const Proposal& reading);

// Merges `exclude` proposals into one that excludes all their files. `parts` must not be empty.
Proposal joined_exclusion(const std::vector<Proposal>& parts);

}  // namespace frag
