// SPDX-License-Identifier: Apache-2.0
//
// Standardises features to mean 0 and deviation 1, and folds that scaling into fitted layers.
#pragma once

#include <ATen/core/Tensor.h>

#include <span>
#include <vector>

#include "trainer/model/heads/bags.h"

namespace frag::trainer {

class Standardised {
 public:
  // Copies and standardises the rows of `width` features in `parts`. `weights` has one per row,
  // with the mean 1, and sets the type to compute in; if undefined, all are 1, in 32 bits.
  Standardised(const std::vector<std::span<const float>>& parts, std::size_t width,
               const at::Tensor& weights = {});
  // Takes known statistics; rows() is then undefined.
  Standardised(at::Tensor mean, const at::Tensor& variance);

  const at::Tensor& mean() const { return mean_; }
  const at::Tensor& deviation() const { return deviation_; }
  const at::Tensor& rows() const { return rows_; }

  // Converts `weight`, [width, outputs], and `bias` for standardised features into the equivalent
  // layer for the original features.
  LinearHead layer(const at::Tensor& weight, const at::Tensor& bias) const;

 private:
  at::Tensor rows_, mean_, deviation_;
};

// Returns each item's standardised mean features, as [items, the features of all scales].
at::Tensor standardised_means(std::span<const Bags> scales, std::size_t items);

at::Tensor targets_of(const Examples& examples);
at::Tensor weights_of(const Examples& examples);
std::vector<float> floats_in(const at::Tensor& tensor);

}  // namespace frag::trainer
