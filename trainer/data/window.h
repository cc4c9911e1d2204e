// SPDX-License-Identifier: Apache-2.0
//
// What a network of pixels sees of a fragment: a square near its centre, whatever the size of the
// dataset's tiles (docs/reference/pixels.md). Pure functions.
#pragma once

#include <cstdint>

#include "libfrag/dataset/catalog.h"
#include "libfrag/dataset/renderer.h"
#include "trainer/data/augmentation.h"

namespace frag::trainer {

// A square of `edge` pixels around a random point of the fragment. An upright one lies within the
// source if that is large enough. With `rotate`, most are rotated and zoomed, and may extend
// beyond.
TileView window_of(const Catalog& catalog, FragmentId id, std::int64_t edge, std::uint64_t seed,
                   const Augmentation& augment);

}  // namespace frag::trainer
