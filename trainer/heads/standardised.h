// SPDX-License-Identifier: Apache-2.0
//
// Features as tensors with mean 0 and deviation 1, and the way back.
#pragma once

#include <ATen/core/Tensor.h>

#include <span>
#include <vector>

#include "trainer/heads/bags.h"
#include "trainer/heads/linear_head.h"

namespace frag::trainer {

class Standardised {
 public:
  // `parts` hold rows of `width` features. `weights` has one per row, with the mean 1; undefined:
  // all are 1.
  Standardised(const std::vector<std::span<const float>>& parts, std::size_t width,
               const at::Tensor& weights = {});

  const at::Tensor& rows() const { return rows_; }

  // The layer for the original features that computes standardised x weight + bias. `weight` is
  // [width, outputs].
  LinearHead layer(const at::Tensor& weight, const at::Tensor& bias) const;

 private:
  at::Tensor rows_, mean_, deviation_;
};

at::Tensor labels_at(const Labels& labels, const ItemRows& rows);
at::Tensor weights_at(const Labels& labels, const ItemRows& rows);
std::vector<float> floats_in(const at::Tensor& tensor);

}  // namespace frag::trainer
