// SPDX-License-Identifier: Apache-2.0
//
// The training target of a network of objects: each pixel's class and depth. The depth is the
// distance to the object's border, divided by the largest one in that object. Pure functions.
#pragma once

#include <cstddef>
#include <cstdint>

#include "libfrag/image/objects/object_map.h"

namespace frag {

// Class and depth share a mask's byte, so that fragments, batches and workers need no second plane.
// The byte is class * kDepthCodes + round(depth * (kDepthCodes - 1)), or kUnlabelled.
inline constexpr int kDepthCodes = 16;
inline constexpr std::size_t kMostClassesOfObjects = kUnlabelled / kDepthCodes;
// The longest edge, in pixels, that the bounding box of an object may have for training.
inline constexpr std::int64_t kLongestLearnedObject = 4096;

// Returns `mask` with each pixel's depth in its object coded into the byte (see kDepthCodes).
// `mask` has at most kMostClassesOfObjects classes. The image's edge is no border of an object.
LabelImage with_depths(LabelImage mask, const ObjectMap& objects);

}  // namespace frag
