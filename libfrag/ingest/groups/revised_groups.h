// SPDX-License-Identifier: Apache-2.0
//
// The groups of a dataset's next version. They follow tables and paths, but what --groups or a
// survey has joined stays together. A pure function.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace frag {

// What is known about the group of one source.
struct GroupFacts {
  std::optional<std::string> before;  // in the dataset; nullopt: the source is new
  std::optional<std::string> stated;  // by a table
  // What its name implies, by the recipe's expression or as its file: now, and in the dataset.
  std::string implied, implied_before;
};

struct RevisedGroups {
  std::vector<std::string> groups;     // by source
  std::vector<std::string> undivided;  // groups that stay whole although a table divides them
};

// `has_rule`: the recipe has a group expression. With `divides`, a table may divide groups.
RevisedGroups revise_groups(const std::vector<GroupFacts>& sources, bool has_rule, bool divides);

}  // namespace frag
