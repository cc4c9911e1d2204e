// SPDX-License-Identifier: Apache-2.0
//
// Layers whose result for a fragment depends on the rest of its batch, for processes that each
// compute a share of a batch: the results are those of a single process, up to rounding.
#pragma once

#include <ATen/core/Tensor.h>

#include <cstdint>
#include <functional>
#include <vector>

namespace frag::models {

// This process has some rows of a batch of `size` rows.
struct JointBatch {
  std::vector<std::int64_t> rows;
  std::int64_t size = 0;
  std::int64_t fragments = 0;  // of all processes: `size` without the damaged ones
  bool placeholder = false;    // this process has no fragment, and its one row does not count
  std::function<void(at::Tensor&)> sum;  // in place, over all processes
};

// While one lives, layers on its thread use the joint batch.
class WithJointBatch {
 public:
  explicit WithJointBatch(const JointBatch& batch);
  ~WithJointBatch();
  WithJointBatch(const WithJointBatch&) = delete;
  WithJointBatch& operator=(const WithJointBatch&) = delete;
};

// nullptr without one.
const JointBatch* joint_batch();

// Batch norm with the mean and variance of the joint batch (Ioffe and Szegedy, 2015). Updates the
// running statistics.
struct NormTensors {
  at::Tensor weight, bias;
  at::Tensor running_mean, running_variance;
};
at::Tensor joint_batch_norm(const JointBatch& batch, const at::Tensor& x, const NormTensors& norm,
                            double momentum, double epsilon);

// Dropout; if there is a joint batch, draws for all of its rows and uses those of this process.
at::Tensor drop_out(const at::Tensor& x, double probability);

}  // namespace frag::models
