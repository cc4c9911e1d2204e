// SPDX-License-Identifier: Apache-2.0
//
// A linear layer of tokens whose weights are fixed, while its adapter learns. So the weights are
// packed once, for the product and for its gradient. On the processor; one thread at a time.
#pragma once

#include "trainer/nn/kernels/tokens.h"

namespace frag::kernels {

class AdaptedLinear {
 public:
  // `layer` is a linear 1x1 convolution. Its products are of numbers of `type`; all else has 32
  // bits.
  AdaptedLinear(const Convolution& layer, at::ScalarType type);

  // layer(x) + x down' up' + `added`, which may be undefined. It must outlive the backward pass.
  at::Tensor operator()(const at::Tensor& x, const at::Tensor& down, const at::Tensor& up,
                        const at::Tensor& added = {});

 private:
  struct Step;

  PackedLinear forward_, backward_;
};

}  // namespace frag::kernels
