// SPDX-License-Identifier: Apache-2.0
//
// Inference operations with frozen weights, computed by oneDNN on the CPU, without gradients.
// Tensors hold 32-bit floats or bfloat16. Each image of a batch is computed in the same way, so its
// result does not depend on the others. An object belongs to one thread at a time.
#pragma once

#include <ATen/core/Tensor.h>

#include <array>
#include <cstdint>
#include <memory>

namespace frag::kernels {

enum class Activation { none, relu, relu6, gelu, hard_swish };

// A convolution with fused steps: activation(weight * x + bias + another tensor, if `adds`).
struct Convolution {
  at::Tensor weight;  // [out, in / groups, rows, columns], 32 bits
  at::Tensor bias;    // [out]
  std::int64_t stride = 1;
  std::array<std::int64_t, 2> padding = {0, 0};  // rows, columns
  std::int64_t groups = 1;
  bool adds = false;
  Activation activation = Activation::none;
  bool on_large_maps = false;  // lets packed_step() in large_maps.h use Winograd's method

  // Whether it is only weight * x + bias, without an added tensor or an activation.
  bool is_linear() const { return !adds && activation == Activation::none; }
  // Scales each output channel by its factor, through weight and bias. Requires is_linear().
  void scale(const at::Tensor& factors) {
    weight = weight.mul(factors.view({-1, 1, 1, 1}));
    bias = bias.mul(factors);
  }
};

// A convolution for inference whose weights are reordered once for the CPU. Thread-safe.
class PackedConvolution {
 public:
  // Multiplies in `type` and accumulates in 32 bits. at::kChar is for linear 1x1 convolutions with
  // weights of that type; they take at::kByte and give floats (see PackedLinear in tokens.h).
  PackedConvolution(Convolution convolution, at::ScalarType type);
  ~PackedConvolution();

  // Convolves [N, in, H, W] to [N, out, h, w] of the packed type, in channels-last order. If the
  // convolution adds `added`, the result has that tensor's type and may overwrite it.
  at::Tensor operator()(const at::Tensor& x, const at::Tensor& added = {});

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

// Max pooling as at::max_pool2d, but without the cost of finding the indices of the maxima.
at::Tensor max_pool(const at::Tensor& x, std::int64_t kernel, std::int64_t stride,
                    std::int64_t padding);

// Multi-head self-attention: softmax(Q K' / sqrt(width / heads)) V for each head. `x` is [N,
// tokens, 3 * width], with Q, K and V in this order; the result is [N, tokens, width].
at::Tensor attention(const at::Tensor& x, std::int64_t heads);

}  // namespace frag::kernels
