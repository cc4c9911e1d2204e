// SPDX-License-Identifier: Apache-2.0
//
// A convolution that makes the values of each patch of 2x2 pixels uncorrelated, with variance 1. It
// does not learn: its `weight` and `bias` are buffers.
#pragma once

#include <cstdint>
#include <functional>

#include "trainer/nn/models/layer.h"

namespace frag::models {

// Whitens 2x2 patches: [N, channels, H, W] -> [N, maps(), H - 1, W - 1]. Always in 32 bits, because
// it magnifies small differences between neighbours, which bfloat16 would lose.
class Whitening : public Layer {
 public:
  // Until fit() is called, the layer outputs the values of each patch and their negatives.
  explicit Whitening(std::int64_t channels);

  // The output channels: each whitened value and its negative, so that an activation loses nothing.
  std::int64_t maps() const { return weight_.size(0); }
  // Fits the whitening to the batches of `next_batch`, which ends with an undefined tensor.
  void fit(const std::function<at::Tensor()>& next_batch);

  at::Tensor forward(const at::Tensor& x) override;
  at::Tensor forward_with(const at::Tensor& x, Follower next) override;
  std::string script(ScriptBody& body, const std::string& x) const override;
  std::int64_t operations() const override { return operations_; }

 private:
  // Sets weight and bias from a matrix whose rows are filters, and from the mean patch.
  void set(const at::Tensor& filters, const at::Tensor& mean);

  at::Tensor weight_, bias_;
  std::int64_t operations_ = 0;
};

}  // namespace frag::models
