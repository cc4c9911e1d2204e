// SPDX-License-Identifier: Apache-2.0
#include "trainer/heads/standardised.h"

#include <ATen/Functions.h>
#include <ATen/TensorOperators.h>

#include <algorithm>

namespace frag::trainer {

Standardised::Standardised(const std::vector<std::span<const float>>& parts, std::size_t width,
                           const at::Tensor& weights) {
  // As a share of the mean deviation. A nearly constant feature would get an enormous weight.
  constexpr double kLeastShare = 0.1;
  std::int64_t count = 0;
  for (const std::span<const float> part : parts) count += std::ssize(part);
  rows_ = at::empty({count}, at::kFloat).view({-1, static_cast<std::int64_t>(width)});
  auto* next = rows_.data_ptr<float>();
  for (const std::span<const float> part : parts) next = std::ranges::copy(part, next).out;

  const at::Tensor shares =
      (weights.defined() ? weights : at::ones({rows_.size(0)})) / rows_.size(0);
  mean_ = at::matmul(shares, rows_);
  rows_.sub_(mean_);
  const at::Tensor measured = at::matmul(shares, rows_.square()).sqrt();
  deviation_ = measured.clamp_min(std::max(1e-4, kLeastShare * measured.mean().item<double>()));
  rows_.div_(deviation_);
}

LinearHead Standardised::layer(const at::Tensor& weight, const at::Tensor& bias) const {
  const at::Tensor unscaled = weight.t().to(at::kDouble) / deviation_;
  return {.weight = floats_in(unscaled),
          .bias = floats_in(bias - at::mv(unscaled, mean_.to(at::kDouble)))};
}

at::Tensor labels_at(const Labels& labels, const ItemRows& rows) {
  std::vector<std::int64_t> numbers(rows.size());
  std::ranges::transform(rows, numbers.begin(), [&](auto row) { return labels.of_items[row]; });
  return at::tensor(at::ArrayRef<std::int64_t>(numbers), at::kLong);
}

at::Tensor weights_at(const Labels& labels, const ItemRows& rows) {
  const std::vector<float> weights = labels.balancing_weights(rows);
  return at::tensor(at::ArrayRef<float>(weights), at::kFloat);
}

std::vector<float> floats_in(const at::Tensor& tensor) {
  const at::Tensor floats = tensor.detach().to(at::kFloat).contiguous();
  return {floats.data_ptr<float>(), floats.data_ptr<float>() + floats.numel()};
}

}  // namespace frag::trainer
