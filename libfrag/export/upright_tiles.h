// SPDX-License-Identifier: Apache-2.0
//
// Locates a source's unrotated fragments in its image file, for programs that know no angles.
#pragma once

#include <cstdint>
#include <vector>

#include "libfrag/dataset/source_store.h"

namespace frag {

struct UprightTiles {
  std::vector<FragmentId> ids;         // the fragments that have a class, ascending
  std::vector<std::uint64_t> corners;  // x and y of each top left, in pixels at full resolution
  std::int64_t edge = 0;               // width of a fragment, in its own pixels
  double downsample = 1;               // pixels at full resolution per pixel of a fragment
  double micrometres_per_pixel = 0;    // at full resolution; 0: unknown
};

// Returns where the fragments at 0 degrees lie in the file of `source`, which it opens. Errc::usage
// if the dataset has no such fragments, consists of whole images, is stripped or is in tars.
UprightTiles upright_tiles(const SourceStore& store, std::uint32_t source);

}  // namespace frag
