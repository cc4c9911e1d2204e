// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/heads/standardised.h"

#include <ATen/Functions.h>
#include <ATen/TensorOperators.h>

#include <algorithm>

namespace frag::trainer {

namespace {

at::Tensor floored_deviation(const at::Tensor& variance) {
  // As a share of the mean deviation. A nearly constant feature would get an enormous weight.
  constexpr double kLeastShare = 0.1;
  const at::Tensor measured = variance.clamp_min(0).sqrt();
  return measured.clamp_min(std::max(1e-4, kLeastShare * measured.mean().item<double>()));
}

}  // namespace

Standardised::Standardised(const std::vector<std::span<const float>>& parts, std::size_t width,
                           const at::Tensor& weights) {
  std::int64_t count = 0;
  for (const std::span<const float> part : parts) count += std::ssize(part);
  rows_ = at::empty({count}, at::kFloat).view({-1, static_cast<std::int64_t>(width)});
  auto* next = rows_.data_ptr<float>();
  for (const std::span<const float> part : parts)
    next = std::copy_n(part.data(), part.size(), next);
  const at::Tensor shares =
      (weights.defined() ? weights : at::ones({rows_.size(0)})) / rows_.size(0);
  rows_ = rows_.to(shares.scalar_type());
  mean_ = at::matmul(shares, rows_);
  rows_.sub_(mean_);
  deviation_ = floored_deviation(at::matmul(shares, rows_.square()));
  rows_.div_(deviation_);
}

Standardised::Standardised(at::Tensor mean, const at::Tensor& variance)
    : mean_(std::move(mean)), deviation_(floored_deviation(variance)) {}

LinearHead Standardised::layer(const at::Tensor& weight, const at::Tensor& bias) const {
  const at::Tensor unscaled = weight.t().to(at::kDouble) / deviation_;
  return {.weight = floats_in(unscaled),
          .bias = floats_in(bias - at::mv(unscaled, mean_.to(at::kDouble)))};
}

at::Tensor standardised_means(std::span<const Bags> scales, std::size_t items) {
  std::vector<at::Tensor> columns;
  for (const Bags& bags : scales) {
    std::vector<std::span<const float>> means(items);
    for (std::size_t item = 0; item < items; ++item) means[item] = bags.mean(item);
    columns.push_back(Standardised(means, bags.width()).rows());
  }
  return columns.size() == 1 ? columns.front() : at::cat(columns, 1);
}

at::Tensor targets_of(const Examples& examples) {
  const std::vector<std::int64_t> numbers(examples.targets.begin(), examples.targets.end());
  return at::tensor(at::ArrayRef<std::int64_t>(numbers), at::kLong);
}

at::Tensor weights_of(const Examples& examples) {
  return examples.weights.empty() ? at::ones({std::ssize(examples.targets)})
                                  : at::tensor(at::ArrayRef<float>(examples.weights), at::kFloat);
}

std::vector<float> floats_in(const at::Tensor& tensor) {
  const at::Tensor floats = tensor.detach().to(at::kFloat).contiguous();
  return {floats.data_ptr<float>(), floats.data_ptr<float>() + floats.numel()};
}

}  // namespace frag::trainer
