// SPDX-License-Identifier: Apache-2.0
//
// Finds the round field of view of a photograph through an eyepiece or an endoscope. The result is
// the same on every machine. Pure function; thread-safe.
#pragma once

#include <cstdint>
#include <optional>

#include "libfrag/image/geometry/box.h"
#include "libfrag/image/image.h"

namespace frag {

// Images with more pixels are taken for scans, and are not searched for a round field of view.
inline constexpr std::int64_t kMostFieldPixels = std::int64_t{1} << 26;

// The largest upright box within the field of view, a bright disc in a dark surround; nullopt if
// there is none. The image's edges may cut the disc, which spans at least 60 % of the shorter edge.
std::optional<Box> box_in_round_field(const Image& image);

}  // namespace frag
