// SPDX-License-Identifier: Apache-2.0
//
// Places the images that join a dataset with those that they belong to: by the rule of its groups,
// and as copies. Every cut and update that adds to a dataset passes here. Belongs to one thread.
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
  std::vector<SourcePair> ties;  // of sources whose groups must be united
  std::vector<std::string> notes;
};

struct ArrivalRequest {
  std::filesystem::path images;
  const SourceScan& scan;  // with the other columns of its table
  bool has_table_of_groups = false;
  bool follows_moves = true;
  bool is_literal = false;  // the names of folders mean nothing
};

// Errc::bad_input names a source that would join two splits, or that lies in a test folder
// which the labels do not know. Unless it `follows_moves`, Errc::usage
// names a new source that is a stored one whose file has moved.
Arrivals place_arrivals(const DatasetFolder& old, const std::vector<NextSource>& next,
                        const ArrivalRequest& request, Comparison& comparison);

}  // namespace frag
