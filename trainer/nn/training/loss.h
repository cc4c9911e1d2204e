// SPDX-License-Identifier: Apache-2.0
//
// The loss that learns a Target: the one part of a training step that depends on the task. Only for
// files that compute.
#pragma once

#include <ATen/core/Tensor.h>

#include <cstdint>

#include "trainer/data/batch.h"

namespace frag::trainer {

struct Loss {
  Target target = Target::item;
  double smoothing = 0;
  at::Tensor class_weights{};  // undefined: all equal
  at::Tensor shifts{};         // of the logits, by class; undefined: none
  bool sums = false;           // instead of taking the mean, because other ranks have more

  // [fragments] for items, and [fragments, edge, edge] for pixels.
  at::Tensor labels_of(const Batch& batch, std::int64_t edge) const;
  // A label that adds nothing to the loss.
  std::int64_t no_label() const;
  // The classes are the second dimension of `logits`. It is the cross entropy, and for pixels also
  // the Dice loss; both are 0 without any label.
  at::Tensor of(const at::Tensor& logits, const at::Tensor& labels) const;
  // The number of fragments that are right; for pixels, their number times the share of right
  // labels.
  double right(const at::Tensor& logits, const at::Tensor& labels) const;
};

}  // namespace frag::trainer
