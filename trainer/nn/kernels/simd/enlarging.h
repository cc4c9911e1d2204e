// SPDX-License-Identifier: Apache-2.0
//
// Doubles the rows and columns of maps by bilinear interpolation, and puts others beside them: the
// step up of a U-Net. Maps are [images, rows, columns, channels].
#pragma once

#include <cstdint>

#include "trainer/nn/kernels/simd/threads.h"

namespace frag::vectors {

struct EnlargingShape {
  std::int64_t images = 0, rows = 0, columns = 0, channels = 0;  // of the small maps
  std::int64_t beside = 0;  // channels of the large ones that follow them
};

void enlarge(const EnlargingShape& shape, const float* x, const float* beside, float* y,
             const Threads& threads);
void enlarging_gradient(const EnlargingShape& shape, const float* of_y, float* of_x,
                        const Threads& threads);

}  // namespace frag::vectors
