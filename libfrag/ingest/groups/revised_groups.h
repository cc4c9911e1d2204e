// SPDX-License-Identifier: Apache-2.0
//
// The groups of a dataset's next version. They follow tables and paths, but what --groups or a
// survey has joined stays together. A pure function.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace frag {

struct GroupFacts {
  std::optional<std::string> before;  // its group in the old version; nullopt if the source is new
  std::optional<std::string> stated;  // the group that a table gives it, if any
  // The group that its new and its old name imply: by the recipe's expression, or else its file.
  std::string implied, implied_before;
};

struct RevisedGroups {
  std::vector<std::string> groups;     // the group of each source
  std::vector<std::string> undivided;  // groups that stay whole although a table divides them
};

// Assigns the groups of a dataset's next version. `has_rule`: the recipe has a group expression. An
// existing group that a table divides stays whole, unless `divides` is set.
RevisedGroups revise_groups(const std::vector<GroupFacts>& sources, bool has_rule, bool divides);

}  // namespace frag
