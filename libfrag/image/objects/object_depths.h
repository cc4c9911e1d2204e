// SPDX-License-Identifier: Apache-2.0
//
// What a network of objects learns of each pixel: its class, and its depth. That is its distance
// from the border of its object, as a share of the largest in that object. Pure functions.
#pragma once

#include <cstddef>
#include <cstdint>

#include "libfrag/image/objects/object_map.h"

namespace frag {

// Both share the byte of a mask, so that fragments, batches and workers need no second plane: it is
// class * kDepthCodes + round(depth * (kDepthCodes - 1)), or kUnlabelled.
inline constexpr int kDepthCodes = 16;
inline constexpr std::size_t kMostClassesOfObjects = kUnlabelled / kDepthCodes;
// Of the box around an object that is learned.
inline constexpr std::int64_t kLongestLearnedObject = 4096;

// `mask` has at most kMostClassesOfObjects. The edge of the image is no border.
LabelImage with_depths(LabelImage mask, const ObjectMap& objects);

}  // namespace frag
