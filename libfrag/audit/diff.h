// SPDX-License-Identifier: Apache-2.0
//
// What differs between two versions of a dataset. A pure function.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libfrag/base/json.h"
#include "libfrag/dataset/catalog.h"

namespace frag {

// A key of the recipe, or a property of a source: "class", "group", "split", "pixels" (their
// digest) or "fragments".
struct ChangedValue {
  std::string key;
  Json before, after;  // null: absent
};

struct ChangedSource {
  std::string name;
  std::vector<ChangedValue> values;
};

// Sources are matched by name and listed in the order of their dataset.
struct DatasetDiff {
  std::vector<ChangedValue> recipe;
  std::vector<std::string> added, removed;
  std::vector<ChangedSource> changed;
  std::uint64_t unchanged = 0;
};

DatasetDiff compare(const Catalog& before, const Catalog& after);

}  // namespace frag
