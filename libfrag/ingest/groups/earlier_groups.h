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
  // Reads the groups of `dataset`; none if it is missing or damaged, or if its user stated them.
  explicit EarlierGroups(const std::filesystem::path& dataset);

  // Returns pairs of sources of `tables` that show one specimen by the rule behind the earlier
  // groups. `names` (the original ones) and each of `columns` have an entry per source.
  std::vector<SourcePair> pairs_in(const Tables& tables, const std::vector<std::string>& names,
                                   const NamedColumns& columns) const;

 private:
  struct Placed {
    std::string name, group;
  };
  std::multimap<std::string, Placed> of_pixels_;
};

}  // namespace frag
