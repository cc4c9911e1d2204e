// SPDX-License-Identifier: Apache-2.0
//
// What the groups that a search has found mean for the splits of a new dataset. A specimen is never
// divided in silence: the split follows it, or the user is asked or warned.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/ingest/groups/source_groups.h"

namespace frag {

using StatedSplits = std::vector<std::optional<std::string>>;  // by source

// Returns the groups that agree with the splits which the labels state. Copies of a test image move
// to the test, with a note in `groups`. A specimen in several splits is a question
// (Errc::bad_input) if it `asks`. Otherwise the splits stand, and `groups` gets a warning.
Partition reconcile_splits(const Tables& tables, bool asks, StatedSplits& stated,
                           SourceGroups& groups);

// Errc::bad_input with a question if a class is missing from train or test only because the groups
// are guessed. One answer accepts them, so it writes them to `table`, or to a numbered namesake.
void require_classes_in_splits(const Tables& tables, const SourceGroups& groups,
                               const std::filesystem::path& table);

// The same question about a split that has failed with this `problem`.
[[noreturn]] void ask_about_groups(const std::string& problem, const SourceGroups& groups,
                                   std::vector<Notice::Answer> answers = {});

}  // namespace frag
