// SPDX-License-Identifier: Apache-2.0
//
// Makes the mask that a dataset stores for a source. A pure function.
#pragma once

#include <string>
#include <vector>

#include "libfrag/image/geometry/tiling.h"
#include "libfrag/image/objects/object_map.h"
#include "libfrag/ingest/read/examined_source.h"

namespace frag {

// Sets the mask of `source`, except for its place in the store. `source.kept` must be complete.
// `classes` has the names for the numbers in `mask`. Errc::bad_input if an object is too large.
void add_mask(LabelImage mask, const ObjectMap& objects, const std::vector<std::string>& classes,
              const std::vector<Angle>& angles, const Tiling& tiling, ExaminedSource& source);

}  // namespace frag
