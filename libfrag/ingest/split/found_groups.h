// SPDX-License-Identifier: Apache-2.0
//
// Checks the splits of a new dataset against the groups that a search has found. A specimen is
// never divided silently: the split follows it, or the user is asked or warned.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/ingest/groups/source_groups.h"

namespace frag {

using StatedSplits = std::vector<std::optional<std::string>>;  // per source; nullopt if unstated

// Returns the groups to use, given the `stated` splits. Copies in several splits move to the
// held-out one. A specimen in several splits raises a question (Errc::bad_input) if `asks`;
// otherwise the splits stay and divide it. `groups` gets a warning for a move or a division.
Partition reconcile_splits(const Tables& tables, bool asks, StatedSplits& stated,
                           SourceGroups& groups);

// Throws a question (Errc::bad_input) if a search has left files that look like the channels of one
// field in different groups. With masks or outlines, the survey has already joined such files.
void require_channels_together(const Tables& tables, const SourceGroups& groups);

// Throws a question (Errc::bad_input) if guessed groups leave a class out of train or test. First
// writes the groups to `table` (or NAME-2.csv, if that differs), so that an answer can accept them.
void require_classes_in_splits(const Tables& tables, const SourceGroups& groups,
                               const std::filesystem::path& table);

// Throws a question (Errc::bad_input) about guessed groups for which a split failed with `problem`.
// It offers `answers`, then: one specimen per image, no test, or a table.
[[noreturn]] void ask_about_groups(const std::string& problem, const SourceGroups& groups,
                                   std::vector<Notice::Answer> answers = {});

}  // namespace frag
