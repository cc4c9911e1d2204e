// SPDX-License-Identifier: Apache-2.0
//
// The part of ResNet-18 that other networks are built from.
#pragma once

#include <cstdint>

#include "trainer/nn/models/layers.h"

namespace frag::models {

// One stage of ResNet-18: two basic blocks from `in` to `width` channels; the first has `stride`.
LayerPtr resnet18_stage(std::int64_t in, std::int64_t width, std::int64_t stride);

}  // namespace frag::models
