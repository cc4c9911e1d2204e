// SPDX-License-Identifier: Apache-2.0
#include "trainer/nn/models/joint_batch.h"

#include <ATen/Functions.h>
#include <c10/core/GradMode.h>
#include <torch/csrc/autograd/custom_function.h>

#include <algorithm>

namespace frag::models {
namespace {

using torch::autograd::AutogradContext;
using torch::autograd::variable_list;

thread_local const JointBatch* t_batch = nullptr;

// For the backward pass, which has its own thread on a GPU.
struct SavedBatch : torch::CustomClassHolder {
  explicit SavedBatch(JointBatch batch_in) : batch(std::move(batch_in)) {}
  JointBatch batch;
};

// Per channel, over the joint batch.
struct Statistics {
  at::Tensor mean, variance;  // variance: the mean square distance from the mean
  double count = 0;           // numbers per channel
};

// In doubles, because the squares of both terms nearly cancel.
Statistics statistics_of(const JointBatch& batch, const at::Tensor& x) {
  const std::int64_t channels = x.size(1);
  const double count = static_cast<double>(x.numel()) / static_cast<double>(channels);
  at::Tensor sums = at::zeros({2 * channels + 1}, at::kDouble);
  if (!batch.placeholder) {
    const auto [mean, variance] = at::batch_norm_update_stats(x, {}, {}, 0);
    const at::Tensor centre = mean.to(at::kDouble);
    sums.narrow(0, 0, channels).copy_(count * centre);
    sums.narrow(0, channels, channels).copy_(count * (variance.to(at::kDouble) + centre * centre));
    sums[2 * channels] = count;
  }
  batch.sum(sums);
  const double all = sums[2 * channels].item<double>();
  const at::Tensor mean = sums.narrow(0, 0, channels) / all;
  const at::Tensor squares = sums.narrow(0, channels, channels) / all;
  return {mean.to(x.device(), at::kFloat),
          (squares - mean * mean).clamp_min(0).to(x.device(), at::kFloat), all};
}

// x * weight + bias per channel.
at::Tensor scaled(const at::Tensor& x, const at::Tensor& weight, const at::Tensor& bias) {
  const at::Tensor zeros = at::zeros_like(weight);
  return std::get<0>(at::native_batch_norm(x, weight, bias, zeros, at::ones_like(weight),
                                           /*training=*/false, 0, 0));
}

struct JointNorm : torch::autograd::Function<JointNorm> {
  static at::Tensor forward(AutogradContext* context, const at::Tensor& x, const at::Tensor& weight,
                            const at::Tensor& bias, const at::Tensor& mean,
                            const at::Tensor& variance, double count, double epsilon) {
    context->save_for_backward({x, weight, mean, variance});
    context->saved_data["count"] = count;
    context->saved_data["epsilon"] = epsilon;
    context->saved_data["batch"] =
        c10::IValue::make_capsule(c10::make_intrusive<SavedBatch>(*t_batch));
    // The statistics do not cover a placeholder, so it could grow without limit.
    if (t_batch->placeholder) return at::zeros_like(x);
    return std::get<0>(
        at::native_batch_norm(x, weight, bias, mean, variance, /*training=*/false, 0, epsilon));
  }

  static variable_list backward(AutogradContext* context, const variable_list& gradients) {
    const variable_list saved = context->get_saved_variables();
    const at::Tensor &x = saved[0], &weight = saved[1], &mean = saved[2], &variance = saved[3];
    const double count = context->saved_data["count"].toDouble();
    const double epsilon = context->saved_data["epsilon"].toDouble();
    const auto capsule = context->saved_data["batch"].toCapsule();
    const JointBatch& batch = static_cast<const SavedBatch&>(*capsule).batch;
    const at::Tensor inverse = (variance + epsilon).rsqrt();
    // The processor's kernel reads the first pair of statistics, and CUDA's requires the second.
    const auto [unused, of_weight, of_bias] =
        at::native_batch_norm_backward(gradients[0], x, weight, mean, variance, mean, inverse,
                                       /*train=*/false, epsilon, {false, true, true});
    at::Tensor sums = at::cat({of_weight, of_bias}).to(at::kDouble);
    batch.sum(sums);
    if (batch.placeholder) return {at::zeros_like(x), of_weight, of_bias, {}, {}, {}, {}};
    const std::vector<at::Tensor> means = (sums / count).to(at::kFloat).chunk(2);
    const at::Tensor slope = -weight * inverse * inverse * means[0];
    // x acts through the mean and the variance, and directly.
    const at::Tensor of_x = scaled(x, slope, -weight * inverse * means[1] - slope * mean);
    of_x.movedim(1, -1).addcmul_(gradients[0].movedim(1, -1), weight * inverse);
    return {of_x, of_weight, of_bias, {}, {}, {}, {}};
  }
};

}  // namespace

WithJointBatch::WithJointBatch(const JointBatch& batch) {
  t_batch = &batch;
}

WithJointBatch::~WithJointBatch() {
  t_batch = nullptr;
}

const JointBatch* joint_batch() {
  return t_batch;
}

at::Tensor joint_batch_norm(const JointBatch& batch, const at::Tensor& x, const NormTensors& norm,
                            double momentum, double epsilon) {
  if (x.scalar_type() == at::kBFloat16)
    return joint_batch_norm(batch, x.to(at::kFloat), norm, momentum, epsilon).to(at::kBFloat16);
  Statistics statistics;
  {
    const c10::NoGradGuard no_grad;
    statistics = statistics_of(batch, x);
    const double unbiased = statistics.count / std::max(1.0, statistics.count - 1);
    norm.running_mean.mul_(1 - momentum).add_(statistics.mean, momentum);
    norm.running_variance.mul_(1 - momentum).add_(statistics.variance, momentum * unbiased);
  }
  return JointNorm::apply(x, norm.weight, norm.bias, statistics.mean, statistics.variance,
                          statistics.count, epsilon);
}

at::Tensor drop_out(const at::Tensor& x, double probability) {
  if (t_batch == nullptr) return at::dropout(x, probability, true);
  const JointBatch& batch = *t_batch;
  std::vector<std::int64_t> shape = x.sizes().vec();
  shape[0] = batch.size;
  const at::Tensor noise = at::empty(shape, x.options(), x.suggest_memory_format())
                               .bernoulli_(1 - probability)
                               .div_(1 - probability);
  return x * noise.index_select(0, at::tensor(batch.rows, at::kLong).to(x.device()));
}

}  // namespace frag::models
