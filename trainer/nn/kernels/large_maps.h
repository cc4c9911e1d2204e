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

}  // namespace frag::kernels
