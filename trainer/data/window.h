// SPDX-License-Identifier: Apache-2.0
//
// Places the training crop of a network of pixels: a square near a fragment's centre, whatever the
// size of the dataset's tiles (docs/reference/pixels.md). Pure functions.
#pragma once

#include <cstdint>

#include "libfrag/dataset/catalog.h"
#include "libfrag/dataset/renderer.h"
#include "trainer/data/augmentation.h"

namespace frag::trainer {

// A crop of `edge` pixels around a random point of fragment `id`. An upright one lies within the
// source if it fits. With augment.rotate, 3 of 4 are rotated and zoomed, and may cross its border.
TileView window_of(const Catalog& catalog, FragmentId id, std::int64_t edge, std::uint64_t seed,
                   const Augmentation& augment);

}  // namespace frag::trainer
