// SPDX-License-Identifier: Apache-2.0
//
// Steps of a training, with gradients, by our own loops (trainer/nn/kernels/simd/). Each returns an
// undefined tensor if it cannot take its arguments, or if LibTorch is faster. Maps must be on the
// processor and in channels-last order.
#pragma once

#include <ATen/core/Tensor.h>

#include "trainer/nn/kernels/simd/norm.h"

namespace frag::kernels {

// As at::conv2d with 3x3 filters, stride 1 and padding 1; if it `pools`, followed by
// at::max_pool2d of 2x2. `bias` may be undefined.
at::Tensor convolved(const at::Tensor& x, const at::Tensor& weight, const at::Tensor& bias,
                     bool pools);

// Batch norm with the statistics of x, and an activation.
struct Normalised {
  at::Tensor y;
  at::Tensor mean, variance;  // variance: the mean square distance from the mean
};
Normalised normalised(const at::Tensor& x, const at::Tensor& weight, const at::Tensor& bias,
                      double epsilon, vectors::AfterNorm after);

// Writes at::gelu(x) to y, without a gradient. Both are floats on the processor, in channels-last
// order.
void gelu_to(const at::Tensor& x, const at::Tensor& y);

}  // namespace frag::kernels
