// SPDX-License-Identifier: Apache-2.0
//
// A convolution that makes the values of each patch of 2x2 pixels uncorrelated, with variance 1. It
// does not learn: its `weight` and `bias` are buffers.
#pragma once

#include <cstdint>
#include <functional>

#include "trainer/nn/models/layer.h"

namespace frag::models {

// [N, channels, H, W] -> [N, maps(), H - 1, W - 1], always in 32 bits: it magnifies small
// differences between neighbours, which bfloat16 would lose.
class Whitening : public Layer {
 public:
  // Until it is fitted, it passes the values of a patch on as they are.
  explicit Whitening(std::int64_t channels);

  // Each value also comes with the opposite sign, so that an activation after it loses nothing.
  std::int64_t maps() const { return weight_.size(0); }
  // As Model::fit_to().
  void fit(const std::function<at::Tensor()>& next_batch);

  at::Tensor forward(const at::Tensor& x) override;
  at::Tensor forward_with(const at::Tensor& x, Follower next) override;
  std::string script(ScriptBody& body, const std::string& x) const override;
  std::int64_t operations() const override { return operations_; }

 private:
  // Of a matrix whose rows are filters, and the mean patch.
  void set(const at::Tensor& filters, const at::Tensor& mean);

  at::Tensor weight_, bias_;
  std::int64_t operations_ = 0;
};

}  // namespace frag::models
