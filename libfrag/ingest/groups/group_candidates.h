// SPDX-License-Identifier: Apache-2.0
//
// Lists what could name an image's specimen: a column, folders, or a part of its name. Pure.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "libfrag/ingest/survey/partition.h"

namespace frag {

using NamedColumns = std::vector<std::pair<std::string, std::vector<std::string>>>;

// The names, classes and table cells of sources. Each vector has an entry per source.
struct NamedSources {
  std::vector<std::string> names;  // paths below the folder of images
  Partition classes;
  NamedColumns columns{};  // the title and the cells of each table column
};

struct GroupCandidate {
  std::string origin;  // for messages: `the column "case"`, `folders like "p3" in a/p3/1.png`
  Partition groups;    // sources with equal values; one without a value is a group by itself
  // True if the values are no specimens, but magnifications, splits or a column's few categories.
  bool is_setting = false;
  // True if the values may be splits: they are few, mix the classes, and none is like "patient".
  bool may_be_splits = false;
  // True if most values are parts of file names without a digit, as "png" or the "P" of "C12P7".
  bool is_word = false;
};

// Returns the groupings that columns, folders and parts of names suggest, the simplest first. Each
// joins some sources of a class, and no two divide the classes in the same way.
std::vector<GroupCandidate> group_candidates(const NamedSources& sources);

}  // namespace frag
