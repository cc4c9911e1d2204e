// SPDX-License-Identifier: Apache-2.0
//
// What a network of pixels sees of a fragment: a square around its centre, whatever the size of the
// dataset's tiles (docs/reference/pixels.md). Pure functions.
#pragma once

#include <cstdint>
#include <optional>

#include "libfrag/dataset/catalog.h"
#include "libfrag/dataset/renderer.h"

namespace frag::trainer {

// An upright square of `edge` pixels, which lies within the source if that is large enough. With a
// seed, it is moved, rotated and zoomed at random, and may extend beyond the source.
TileView window_of(const Catalog& catalog, FragmentId id, std::int64_t edge,
                   std::optional<std::uint64_t> seed = {});

}  // namespace frag::trainer
