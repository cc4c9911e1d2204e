// SPDX-License-Identifier: Apache-2.0
//
// What a training does differently if the ranks of a group share its batches. Only for files that
// compute.
#pragma once

#include <ATen/core/Tensor.h>

#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

#include "trainer/data/batch.h"
#include "trainer/nn/data_parallel/gradient_sums.h"
#include "trainer/nn/models/joint_batch.h"
#include "trainer/nn/models/model.h"

namespace frag::trainer {

class JointTraining {
 public:
  explicit JointTraining(Group& group) : group_(group) {}

  // Call before every step. `share` is this rank's part of a batch with `size` positions. Returns
  // the number of fragments of all ranks. Throws Errc::interrupted on every rank if one was told to
  // stop.
  std::int64_t begin(const Batch& share, const std::vector<double>& class_weights,
                     std::int64_t size);

  // For the layers, until the next begin().
  const models::JointBatch& batch() const { return batch_; }

  // The sum of the losses of this rank's fragments -> its term of the batch's mean loss.
  at::Tensor term_of(const at::Tensor& sum) const { return sum / weight_; }
  // Adds up the terms and the counts of all ranks.
  void add_up(double& term, double& count);

  // Computes gradients and adds them up over the ranks.
  void backward(models::Model& model, const std::function<void()>& compute);

 private:
  Group& group_;
  double weight_ = 1;  // of the fragments in the batch's mean loss
  models::JointBatch batch_;
  std::unique_ptr<GradientSums> sums_;
};

}  // namespace frag::trainer
