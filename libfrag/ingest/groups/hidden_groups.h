// SPDX-License-Identifier: Apache-2.0
//
// Finds the specimens that the user has not stated. Names and columns propose groups, and the
// images decide: within a class, members must be more similar than others. docs/reference/survey.md
// has the rules. Pure functions; thread-safe.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "libfrag/ingest/groups/group_candidates.h"
#include "libfrag/similarity/appearance.h"

namespace frag {

struct GroupEvidence {
  std::string origin;      // as in GroupCandidate
  double correlation = 0;  // as in Cohesion
  std::size_t groups = 0;
  bool may_be_splits = false;  // as in GroupCandidate
};

struct HiddenGroups {
  Partition groups;                    // with the known ones united
  std::vector<GroupEvidence> taken{};  // empty if only the known ones were found
  // Groups of similar images that were not taken: finer ones, and those that cut across them.
  std::vector<GroupEvidence> finer{}, across{};
  bool follows_earlier = false;  // the rule of a replaced dataset has joined more
};

// `copies` count as one image in the tests. `known` are coarser: all that is certain to belong
// together. `appearances` are ranked.
HiddenGroups find_hidden_groups(const NamedSources& sources,
                                std::span<const Appearance> appearances, const Partition& copies,
                                const Partition& known);

}  // namespace frag
