// SPDX-License-Identifier: Apache-2.0
#include "trainer/nn/training/joint_training.h"

#include "libfrag/base/error.h"
#include "libfrag/base/stop.h"

namespace frag::trainer {

std::int64_t JointTraining::begin(const Batch& share, const std::vector<double>& class_weights,
                                  std::int64_t size) {
  double weight = 0;
  for (const std::int64_t label : share.labels)
    weight += class_weights.empty() ? 1 : class_weights.at(static_cast<std::size_t>(label));
  const bool ends = group_.take_giving_up() || stop_requested();
  std::vector<double> sums{static_cast<double>(share.size()), weight, ends ? 1.0 : 0.0};
  group_.sum(sums);
  if (sums[2] > 0) throw Error(Errc::interrupted, "a rank was stopped");
  weight_ = sums[1];
  batch_ = {.rows = share.size() > 0 ? share.rows : std::vector<std::int64_t>{0},
            .size = size,
            .fragments = static_cast<std::int64_t>(sums[0]),
            .placeholder = share.size() == 0,
            .sum = [this](at::Tensor& tensor) { group_.impl().sum(tensor); }};
  return batch_.fragments;
}

void JointTraining::add_up(double& term, double& count) {
  std::vector<double> sums{term, count};
  group_.sum(sums);
  term = sums[0];
  count = sums[1];
}

void JointTraining::backward(models::Model& model, const std::function<void()>& compute) {
  if (!sums_) {
    std::vector<at::Tensor> parameters;
    for (const at::Tensor& parameter : model.parameters())
      if (parameter.requires_grad()) parameters.push_back(parameter);
    sums_ = std::make_unique<GradientSums>(group_, std::move(parameters));
  }
  sums_->compute(compute);
}

}  // namespace frag::trainer
