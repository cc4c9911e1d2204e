// SPDX-License-Identifier: Apache-2.0
//
// Proposals for the key `exclude`. Pure functions.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "libfrag/ingest/survey/proposal.h"

namespace frag {

// An expression for the folders and kinds of files among `all` of which none is `kept`. Files that
// only their own names tell from kept ones stay. Both lists are sorted. The evidence is `why` with
// the number of files and some of them; nullopt if there are none.
std::optional<Proposal> exclusion_beyond(const std::vector<std::string>& all,
                                         const std::vector<std::string>& kept,
                                         const std::string& why);

// Gives a reading of folders or of an expression the option that leaves out all files of `all`
// but those of `images` that share a class with another. It loses its value if under two classes
// remain.
void exclude_unmatched(const std::vector<std::string>& all, const std::vector<std::string>& images,
                       Proposal& reading);
// The rule of such a reading.
std::string expression_of_reading(const Proposal& reading);

// One proposal with the effect of all. There is at least one.
Proposal joined_exclusion(const std::vector<Proposal>& parts);

}  // namespace frag
