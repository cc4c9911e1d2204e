// SPDX-License-Identifier: Apache-2.0
//
// Our own loops for the large feature maps of networks that segment a whole image. Each operation
// falls back to oneDNN or LibTorch for arguments that the loops cannot take.
#pragma once

#include <ATen/core/Tensor.h>

#include <functional>

#include "trainer/nn/kernels/kernels.h"

namespace frag::kernels {

// packed_step() returns a function that works as a PackedConvolution. A 3x3 convolution of 32 bits
// on large maps uses Winograd's method, which is about twice as fast there and rounds differently.
using PackedStep = std::function<at::Tensor(const at::Tensor& x, const at::Tensor& added)>;
PackedStep packed_step(Convolution convolution, at::ScalarType type);

// Upsamples `x` bilinearly by 2 and appends the channels of `beside`, as in a U-Net. Has gradients.
at::Tensor upsample_and_concat(const at::Tensor& x, const at::Tensor& beside);

// ResNet's max pooling (3x3, stride 2, padding 1) for inference on the CPU, and whether `x` suits
// it. On large maps, the poolings of oneDNN and LibTorch take four times as long.
bool can_pool_by_three(const at::Tensor& x);
at::Tensor pooled_by_three(const at::Tensor& x);

}  // namespace frag::kernels
