// SPDX-License-Identifier: Apache-2.0
//
// Attention with gradients, for a LibTorch without MKL, which multiplies the small matrices of all
// heads one after another and wakes its threads for each. Here, each thread takes whole images.
#pragma once

#include <ATen/core/Tensor.h>

#include <cstdint>

namespace frag::kernels {

// Self-attention as attention() in kernels.h, but with gradients; in 32 bits on the CPU.
at::Tensor learning_attention(const at::Tensor& x, std::int64_t heads);

}  // namespace frag::kernels
