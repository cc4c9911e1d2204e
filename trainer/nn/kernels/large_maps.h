// SPDX-License-Identifier: Apache-2.0
//
// Steps of networks that keep the places of a whole image, by our own loops. Each leaves to oneDNN
// or LibTorch what those cannot take.
#pragma once

#include <ATen/core/Tensor.h>

#include <functional>

#include "trainer/nn/kernels/kernels.h"

namespace frag::kernels {

// As a PackedConvolution. In 32 bits, one of 3x3 on large maps takes Winograd's method, which is
// about twice as fast there and rounds differently.
using PackedStep = std::function<at::Tensor(const at::Tensor& x, const at::Tensor& added)>;
PackedStep packed_step(Convolution convolution, at::ScalarType type);

// x with twice its rows and columns, by bilinear interpolation, followed by the maps of `beside`.
// It has gradients.
at::Tensor enlarged_beside(const at::Tensor& x, const at::Tensor& beside);

// The pooling of ResNet in inference on the processor: 3x3 with a stride of 2 and a padding of 1.
// On large maps, those of oneDNN and LibTorch take four times as long.
bool can_pool_by_three(const at::Tensor& x);
at::Tensor pooled_by_three(const at::Tensor& x);

}  // namespace frag::kernels
