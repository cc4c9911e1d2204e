// SPDX-License-Identifier: Apache-2.0
//
// What could name the specimen of an image: a column, folders, or a part of its name. Pure
// functions; thread-safe.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "libfrag/ingest/survey/partition.h"

namespace frag {

using NamedColumns = std::vector<std::pair<std::string, std::vector<std::string>>>;

// Each vector has an entry per source.
struct NamedSources {
  std::vector<std::string> names;  // paths below the folder of images
  Partition classes;
  NamedColumns columns{};  // titles and cells
};

struct GroupCandidate {
  std::string origin;  // `the column "case"`, `folders like "p3" in a/p3/1.png`
  Partition groups;    // a source without a value is alone
  // Its values are magnifications, splits or a column's few categories, and so no specimens.
  bool is_setting = false;
  // Its few values mix the classes, and no word says that they are specimens.
  bool may_be_splits = false;
  // Most of its values are bare words in file names, such as "png" or the "P" of "C12P7".
  bool is_word = false;
};

// Each divides the classes in another way, and joins some of their sources. The plainest come
// first.
std::vector<GroupCandidate> group_candidates(const NamedSources& sources);

}  // namespace frag
