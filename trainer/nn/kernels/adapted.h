// SPDX-License-Identifier: Apache-2.0
//
// A linear layer of tokens with frozen weights and a low-rank adapter (LoRA) that learns. The
// weights are packed once, for the forward and the backward pass. On the CPU; one thread at a time.
#pragma once

#include "trainer/nn/kernels/tokens.h"

namespace frag::kernels {

class AdaptedLinear {
 public:
  // `layer` is a linear 1x1 convolution. It multiplies in `type`; all else has 32 bits.
  AdaptedLinear(const Convolution& layer, at::ScalarType type);

  // layer(x) + x down' up' + `added`, if defined. This object must outlive the backward pass.
  at::Tensor operator()(const at::Tensor& x, const at::Tensor& down, const at::Tensor& up,
                        const at::Tensor& added = {});

 private:
  struct Step;

  PackedLinear forward_, backward_;
};

}  // namespace frag::kernels
