// SPDX-License-Identifier: Apache-2.0
//
// Steps of a packed transformer on its tokens, [N, tokens, width]. The rules of kernels.h hold.
#pragma once

#include <mutex>
#include <optional>

#include "trainer/nn/kernels/kernels.h"

namespace frag::kernels {

// As at::layer_norm over the last dimension.
at::Tensor normalise_tokens(const at::Tensor& x, const at::Tensor& weight, const at::Tensor& bias,
                            double epsilon);

// A 1x1 convolution along the tokens, with GELU or no activation. Thread-safe.
class PackedLinear {
 public:
  // With at::kChar, each token and the weights of each output are rounded to 8 bits with a step of
  // their own, and results have 32 bits. Both widths must then be multiples of vectors::kTokenStep.
  PackedLinear(Convolution layer, at::ScalarType type);

  // `added` as for PackedConvolution.
  at::Tensor operator()(const at::Tensor& x, const at::Tensor& added = {});

 private:
  void round_weights();
  at::Tensor multiply(const at::Tensor& x, const at::Tensor& added = {});
  at::Tensor multiply_rounded(const at::Tensor& x, const at::Tensor& added);

  Convolution layer_;
  const bool rounds_;
  const bool own_gelu_;                       // by our loop, which is faster than oneDNN's
  std::optional<PackedConvolution> product_;  // in 8 bits: from the first call on
  at::Tensor weight_steps_;
  std::once_flag rounding_;
};

}  // namespace frag::kernels
