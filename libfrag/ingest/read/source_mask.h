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

// Encodes `mask` and `objects` into `source`, and assigns each fragment of `source.kept` to one
// class that it shows. `classes` names the mask's numbers. Errc::bad_input for too large an object.
void add_mask(LabelImage mask, const ObjectMap& objects, const std::vector<std::string>& classes,
              const std::vector<Angle>& angles, const Tiling& tiling, ExaminedSource& source);

}  // namespace frag
