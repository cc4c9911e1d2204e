// SPDX-License-Identifier: Apache-2.0
//
// Attention with gradients, for a LibTorch without MKL. That multiplies the small matrices of all
// heads one after another, and wakes its threads for each. Here, each thread takes whole images.
#pragma once

#include <ATen/core/Tensor.h>

#include <cstdint>

namespace frag::kernels {

// As attention() in kernels.h, in 32 bits on the processor.
at::Tensor learning_attention(const at::Tensor& x, std::int64_t heads);

}  // namespace frag::kernels
