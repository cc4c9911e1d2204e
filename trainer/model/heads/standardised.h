// SPDX-License-Identifier: Apache-2.0
//
// Features as tensors with mean 0 and deviation 1, and the way back.
#pragma once

#include <ATen/core/Tensor.h>

#include <span>
#include <vector>

#include "trainer/model/heads/bags.h"

namespace frag::trainer {

class Standardised {
 public:
  // `parts` hold rows of `width` features. `weights` has one per row, with the mean 1, and the type
  // to compute in; undefined: all are 1, in 32 bits.
  Standardised(const std::vector<std::span<const float>>& parts, std::size_t width,
               const at::Tensor& weights = {});
  // Without rows.
  Standardised(at::Tensor mean, const at::Tensor& variance);

  const at::Tensor& mean() const { return mean_; }
  const at::Tensor& deviation() const { return deviation_; }
  const at::Tensor& rows() const { return rows_; }

  // The layer for the original features that computes standardised x weight + bias. `weight` is
  // [width, outputs].
  LinearHead layer(const at::Tensor& weight, const at::Tensor& bias) const;

 private:
  at::Tensor rows_, mean_, deviation_;
};

// [items, the features of all scales].
at::Tensor standardised_means(std::span<const Bags> scales, std::size_t items);

at::Tensor targets_of(const Examples& examples);
at::Tensor weights_of(const Examples& examples);
std::vector<float> floats_in(const at::Tensor& tensor);

}  // namespace frag::trainer
