// SPDX-License-Identifier: Apache-2.0
#include "trainer/heads/linear_head.h"

#include <ATen/Functions.h>
#include <c10/core/GradMode.h>
#include <torch/types.h>
// After torch/types.h, which it needs but does not include.
#include <torch/optim/lbfgs.h>

#include <algorithm>

#include "libfrag/base/stop.h"

namespace frag::trainer {
namespace {

constexpr int kMostSteps = 200;

// The least deviation of a feature, as a share of the mean one. A feature that is nearly always the
// same would get an enormous weight, and spoil the fragments where it differs.
constexpr double kLeastDeviation = 0.1;

// Views; the numbers must outlive them.
at::Tensor features_of(const LabelledFeatures& set) {
  return at::from_blob(const_cast<float*>(set.values.data()),
                       {static_cast<std::int64_t>(set.labels.size()), set.width}, at::kFloat);
}

at::Tensor labels_of(const LabelledFeatures& set) {
  const std::vector<std::int64_t> labels(set.labels.begin(), set.labels.end());
  return at::tensor(at::ArrayRef<std::int64_t>(labels), at::kLong);
}

at::Tensor apply(const LinearHead& head, const LabelledFeatures& set) {
  const auto classes = static_cast<std::int64_t>(head.bias.size());
  const auto view = [](const std::vector<float>& numbers, at::IntArrayRef shape) {
    return at::from_blob(const_cast<float*>(numbers.data()), shape, at::kFloat);
  };
  return at::linear(features_of(set), view(head.weight, {classes, set.width}),
                    view(head.bias, {classes}));
}

std::vector<float> numbers_of(const at::Tensor& tensor) {
  const at::Tensor floats = tensor.to(at::kFloat).contiguous();
  return {floats.data_ptr<float>(), floats.data_ptr<float>() + floats.numel()};
}

}  // namespace

LinearHead fit_head(const LabelledFeatures& set, std::int64_t classes, double decay) {
  const at::Tensor raw = features_of(set).to(at::kDouble);
  const at::Tensor mean = raw.mean(0);
  const at::Tensor measured = raw.std(0, false);
  const at::Tensor deviation =
      measured.clamp_min(std::max(1e-6, kLeastDeviation * measured.mean().item<double>()));
  const at::Tensor features = (raw - mean) / deviation;
  const at::Tensor labels = labels_of(set);
  at::Tensor weight = at::zeros({classes, set.width}, at::kDouble).requires_grad_();
  at::Tensor bias = at::zeros({classes}, at::kDouble).requires_grad_();
  torch::optim::LBFGS optimiser(
      std::vector<at::Tensor>{weight, bias},
      torch::optim::LBFGSOptions(1).max_iter(kMostSteps).line_search_fn("strong_wolfe"));
  optimiser.step([&] {
    throw_if_stopped();
    optimiser.zero_grad();
    const at::Tensor loss = at::cross_entropy_loss(at::linear(features, weight, bias), labels) +
                            weight.square().sum() * (decay / 2);
    loss.backward();
    return loss;
  });
  const c10::NoGradGuard no_grad;
  const at::Tensor unscaled = weight / deviation;
  return {.weight = numbers_of(unscaled), .bias = numbers_of(bias - at::mv(unscaled, mean))};
}

std::vector<float> logits_of(const LinearHead& head, const LabelledFeatures& set) {
  const c10::NoGradGuard no_grad;
  return numbers_of(apply(head, set));
}

HeadScore score(const LinearHead& head, const LabelledFeatures& set) {
  const c10::NoGradGuard no_grad;
  const at::Tensor logits = apply(head, set);
  const at::Tensor labels = labels_of(set);
  return {.loss = at::cross_entropy_loss(logits, labels).item<double>(),
          .accuracy = logits.argmax(1).eq(labels).to(at::kDouble).mean().item<double>()};
}

}  // namespace frag::trainer
