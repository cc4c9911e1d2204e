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

// Larger images are scans, which have no such field.
inline constexpr std::int64_t kMostFieldPixels = std::int64_t{1} << 26;

// The largest upright box within the field; nullopt if there is none. A field is a bright disc in
// a dark surround. The image's edges may cut it, and it spans at least 60 % of the shorter one.
std::optional<Box> box_in_round_field(const Image& image);

}  // namespace frag
