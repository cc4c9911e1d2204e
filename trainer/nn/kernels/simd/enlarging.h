// SPDX-License-Identifier: Apache-2.0
//
// The upward step of a U-Net: upsamples feature maps bilinearly by 2, and appends the channels of
// other maps. Maps are [images, rows, columns, channels].
#pragma once

#include <cstdint>

#include "trainer/nn/kernels/simd/threads.h"

namespace frag::vectors {

struct EnlargingShape {
  std::int64_t images = 0, rows = 0, columns = 0, channels = 0;  // of the small maps
  std::int64_t beside = 0;  // channels of the large maps that are appended (the skip connection)
};

void enlarge(const EnlargingShape& shape, const float* x, const float* beside, float* y,
             const Threads& threads);
void enlarging_gradient(const EnlargingShape& shape, const float* of_y, float* of_x,
                        const Threads& threads);

}  // namespace frag::vectors
