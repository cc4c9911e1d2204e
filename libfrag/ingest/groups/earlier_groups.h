// SPDX-License-Identifier: Apache-2.0
//
// The specimens that a survey has found in a dataset which is about to be replaced. A later survey
// may miss them, so their rule is applied to the new dataset too.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "libfrag/dataset/split/united_groups.h"
#include "libfrag/dataset/tables.h"
#include "libfrag/ingest/groups/group_candidates.h"

namespace frag {

class EarlierGroups {
 public:
  EarlierGroups() = default;
  // Has none if there is no such dataset, if it is damaged, or if its user has stated the groups.
  explicit EarlierGroups(const std::filesystem::path& dataset);

  // The sources of `tables` that this rule gives to one specimen. They have the original `names`,
  // and `columns` have a cell for each.
  std::vector<SourcePair> pairs_in(const Tables& tables, const std::vector<std::string>& names,
                                   const NamedColumns& columns) const;

 private:
  struct Placed {
    std::string name, group;
  };
  std::multimap<std::string, Placed> of_pixels_;
};

}  // namespace frag
