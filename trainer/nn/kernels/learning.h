// SPDX-License-Identifier: Apache-2.0
//
// Training operations with gradients, by our own loops (trainer/nn/kernels/simd/). Each returns an
// undefined tensor if it cannot take its arguments, or if LibTorch is faster. Feature maps must be
// on the CPU and in channels-last order.
#pragma once

#include <ATen/core/Tensor.h>

#include "trainer/nn/kernels/simd/norm.h"

namespace frag::kernels {

// As at::conv2d with 3x3 filters, stride 1 and padding 1; with `pools`, followed by a 2x2 max pool.
// `bias` may be undefined. The result is undefined if the caller should use LibTorch instead.
at::Tensor convolved(const at::Tensor& x, const at::Tensor& weight, const at::Tensor& bias,
                     bool pools);

// The result of batch norm with the batch's statistics and an activation; undefined if unsupported.
struct Normalised {
  at::Tensor y;
  at::Tensor mean, variance;  // of the batch, per channel; the variance is the biased one
};
Normalised normalised(const at::Tensor& x, const at::Tensor& weight, const at::Tensor& bias,
                      double epsilon, vectors::AfterNorm after);

// Writes at::gelu(x) to y, without a gradient. Both are floats on the CPU, in channels-last order.
void gelu_to(const at::Tensor& x, const at::Tensor& y);

}  // namespace frag::kernels
