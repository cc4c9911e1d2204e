// SPDX-License-Identifier: Apache-2.0
//
// Puts images that join a dataset into the groups of their specimens, by the rule behind the
// existing groups and by a search for copies. Every cut and update that adds images calls this.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "libfrag/dataset/folder.h"
#include "libfrag/dataset/split/united_groups.h"
#include "libfrag/ingest/groups/comparison.h"
#include "libfrag/ingest/groups/next_source.h"
#include "libfrag/labels/labels.h"

namespace frag {

struct Arrivals {
  std::vector<SourcePair> ties;  // pairs of sources whose groups must be merged
  std::vector<std::string> notes;
};

struct ArrivalRequest {
  std::filesystem::path images;
  const SourceScan& scan;  // its other columns may name specimens
  bool has_table_of_groups = false;
  bool follows_moves = true;
  bool is_literal = false;  // skip the check for new images in a folder named like "test"
};

// Finds the groups that the new, moved and replaced sources of `next` must join. Errc::bad_input if
// one would join two splits, or lies in a test folder although the labels state no split for it.
// Without `follows_moves`, Errc::usage if a new source is a stored one whose file has moved.
Arrivals place_arrivals(const DatasetFolder& old, const std::vector<NextSource>& next,
                        const ArrivalRequest& request, Comparison& comparison);

}  // namespace frag
