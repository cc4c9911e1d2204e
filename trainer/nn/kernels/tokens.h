// SPDX-License-Identifier: Apache-2.0
//
// Inference operations of a transformer on tokens, [N, tokens, width]. The rules of kernels.h hold.
#pragma once

#include <mutex>
#include <optional>

#include "trainer/nn/kernels/kernels.h"

namespace frag::kernels {

// As at::layer_norm over the last dimension.
at::Tensor normalise_tokens(const at::Tensor& x, const at::Tensor& weight, const at::Tensor& bias,
                            double epsilon);

// A linear layer on tokens for inference (a 1x1 convolution), with optional GELU. Thread-safe.
class PackedLinear {
 public:
  // With at::kChar, each token and each output's weights are quantised to 8 bits with a scale of
  // their own, and results have 32 bits. Both widths must then be multiples of vectors::kTokenStep.
  PackedLinear(Convolution layer, at::ScalarType type);

  // Applies the layer to [N, tokens, in]. If it adds `added`, it may overwrite that tensor.
  at::Tensor operator()(const at::Tensor& x, const at::Tensor& added = {});

 private:
  void quantise_weights();
  at::Tensor multiply(const at::Tensor& x, const at::Tensor& added = {});
  at::Tensor multiply_rounded(const at::Tensor& x, const at::Tensor& added);

  Convolution layer_;
  const bool rounds_;
  const bool own_gelu_;                       // our loop applies GELU, faster than oneDNN
  std::optional<PackedConvolution> product_;  // in 8 bits, it is built at the first call
  at::Tensor weight_steps_;
  std::once_flag rounding_;
};

}  // namespace frag::kernels
