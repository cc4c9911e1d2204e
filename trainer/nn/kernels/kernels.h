// SPDX-License-Identifier: Apache-2.0
//
// Steps of networks whose weights no longer change, computed by oneDNN on the processor. They have
// no gradients. Tensors hold 32-bit floats or bfloat16.
//
// Each image of a batch is computed in the same way, so its result does not depend on the others.
// An object belongs to one thread at a time.
#pragma once

#include <ATen/core/Tensor.h>

#include <array>
#include <cstdint>
#include <memory>

namespace frag::kernels {

enum class Activation { none, relu, relu6, gelu, hard_swish };

// activation(weight * x + bias + a tensor, if `adds`)
struct Convolution {
  at::Tensor weight;  // [out, in / groups, rows, columns], 32 bits
  at::Tensor bias;    // [out]
  std::int64_t stride = 1;
  std::array<std::int64_t, 2> padding = {0, 0};  // rows, columns
  std::int64_t groups = 1;
  bool adds = false;
  Activation activation = Activation::none;
  bool on_large_maps = false;  // see packed_step() in large_maps.h

  // Whether nothing follows the bias yet.
  bool is_linear() const { return !adds && activation == Activation::none; }
  // Multiplies each output by its factor. Only if is_linear().
  void scale(const at::Tensor& factors) {
    weight = weight.mul(factors.view({-1, 1, 1, 1}));
    bias = bias.mul(factors);
  }
};

// Brings its weights once into the order in which the processor reads them. Thread-safe.
class PackedConvolution {
 public:
  // Products are of numbers of `type`, and sums have 32 bits. at::kChar is for linear 1x1
  // convolutions with weights of that type; they take at::kByte and give floats. See PackedLinear
  // in tokens.h.
  PackedConvolution(Convolution convolution, at::ScalarType type);
  ~PackedConvolution();

  // [N, in, H, W] -> [N, out, h, w] of `type`, in channels-last order. If it adds, the result has
  // the type of `added`, and may overwrite it.
  at::Tensor operator()(const at::Tensor& x, const at::Tensor& added = {});

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

// As at::max_pool2d, which also finds the places of the maxima.
at::Tensor max_pool(const at::Tensor& x, std::int64_t kernel, std::int64_t stride,
                    std::int64_t padding);

// softmax(Q K' / sqrt(width / heads)) V for each head. [N, tokens, 3 * width], with Q, K and V in
// this order, gives [N, tokens, width].
at::Tensor attention(const at::Tensor& x, std::int64_t heads);

}  // namespace frag::kernels
