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
  std::string origin;      // what names the groups, for messages: `the column "case"`
  double correlation = 0;  // intraclass correlation of their appearances; 0 is chance
  std::size_t groups = 0;
  bool may_be_splits = false;  // the groups may be splits such as train and test
};

struct HiddenGroups {
  Partition groups;                    // the groups that were found, merged with the known ones
  std::vector<GroupEvidence> taken{};  // the groupings used; empty if only known groups remain
  // Groupings of similar images that were not used: within `groups`, and cutting across them.
  std::vector<GroupEvidence> finer{}, across{};
  bool follows_earlier = false;  // the rule of a replaced dataset has merged further sources
};

// Finds the specimens among `sources`. Each part of `copies` counts as one image in the statistical
// tests. `known` has all that certainly belongs together, copies too. `appearances` are ranked.
HiddenGroups find_hidden_groups(const NamedSources& sources,
                                std::span<const Appearance> appearances, const Partition& copies,
                                const Partition& known);

}  // namespace frag
