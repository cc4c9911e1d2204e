// SPDX-License-Identifier: Apache-2.0
//
// The batch norm of layers.h.
#include <ATen/Context.h>
#include <ATen/Functions.h>
#include <ATen/TensorOperators.h>
#include <c10/util/accumulate.h>

#include "trainer/nn/kernels/learning.h"
#include "trainer/nn/models/joint_batch.h"
#include "trainer/nn/models/layers.h"
#include "trainer/nn/models/script_body.h"

namespace frag::models {
namespace {

class BatchNorm : public Layer {
 public:
  BatchNorm(std::int64_t channels, const NormOptions& options)
      : options_(options),
        weight_(options.scales ? register_parameter("weight", at::ones(channels, weight_options()))
                               : at::Tensor()),
        bias_(register_parameter("bias", at::zeros(channels, weight_options()))),
        mean_(register_buffer("running_mean", at::zeros(channels, weight_options()))),
        variance_(register_buffer("running_var", at::ones(channels, weight_options()))),
        batches_(register_buffer("num_batches_tracked", at::zeros({}, at::kLong))) {}

  void set_epsilon(double epsilon) { options_.epsilon = epsilon; }
  void set_share(double share) { momentum_ = options_.momentum * (options_.by_size ? share : 1); }

  at::Tensor forward(const at::Tensor& x) override {
    if (x.is_meta()) return x;
    if (at::Tensor y = forward_with(x, Follower::none); y.defined()) return y;
    const bool by_batch = uses_batch(x);
    if (by_batch) batches_.add_(1);
    if (by_batch && joint_batch() != nullptr) {
      return joint_batch_norm(*joint_batch(), x, {scale(), bias_, mean_, variance_}, momentum_,
                              options_.epsilon);
    }
    return at::batch_norm(x, scale(), bias_, mean_, variance_, by_batch, momentum_,
                          options_.epsilon, at::globalContext().userEnabledCuDNN());
  }
  at::Tensor forward_with(const at::Tensor& x, Follower next) override {
    using vectors::AfterNorm;
    if (next == Follower::halving || joint_batch() != nullptr || !uses_batch(x)) return {};
    const AfterNorm after = next == Follower::relu   ? AfterNorm::relu
                            : next == Follower::gelu ? AfterNorm::gelu
                                                     : AfterNorm::nothing;
    const auto [y, mean, variance] =
        kernels::normalised(x, scale(), bias_, options_.epsilon, after);
    if (!y.defined()) return {};
    const double count = static_cast<double>(x.numel()) / static_cast<double>(x.size(1));
    batches_.add_(1);
    mean_.lerp_(mean, momentum_);
    variance_.lerp_(variance * (count / (count - 1)), momentum_);
    return y;
  }
  std::string script(ScriptBody& body, const std::string& x) const override {
    const std::string weight = body.is_for_workers() && !weight_.defined()
                                   ? body.add("ones_like", {body.tensor("running_mean", mean_)})
                                   : body.tensor("weight", scale());
    const std::string bias = body.tensor("bias", bias_);
    const std::string mean = body.tensor("running_mean", mean_);
    const std::string variance = body.tensor("running_var", variance_);
    if (body.trains(*this)) {
      return body.add("learning_batch_norm",
                      {x, weight, bias, mean, variance,
                       body.tensor("num_batches_tracked", batches_), options_.momentum,
                       options_.epsilon, std::string(options_.by_size ? "share" : kNoTensor)});
    }
    return body.add("batch_norm", {x, weight, bias, mean, variance, false, options_.momentum,
                                   options_.epsilon, true});
  }
  bool join(kernels::Convolution& before) const override {
    if (!before.is_linear()) return false;
    before.bias = before.bias - mean_;
    before.scale(scale() / (variance_ + options_.epsilon).sqrt());
    before.bias = before.bias + bias_;
    return true;
  }

 private:
  at::Tensor scale() const { return weight_.defined() ? weight_ : at::ones_like(mean_); }

  // One number per channel has no variance. All ranks must agree on that, whatever their share.
  bool uses_batch(const at::Tensor& x) const {
    const std::int64_t rows = joint_batch() != nullptr ? joint_batch()->fragments : x.size(0);
    return is_training() && rows * c10::multiply_integers(x.sizes().slice(2)) > 1;
  }

  NormOptions options_;
  double momentum_ = options_.momentum;  // of the next batch
  at::Tensor weight_;                    // undefined if it does not scale
  at::Tensor bias_;
  at::Tensor mean_;
  at::Tensor variance_;
  at::Tensor batches_;
};

}  // namespace

LayerPtr batch_norm(std::int64_t channels, const NormOptions& options) {
  return std::make_shared<BatchNorm>(channels, options);
}

void set_norm_epsilon(Layer& network, double epsilon) {
  for (const auto& module : network.modules()) {
    if (auto* norm = dynamic_cast<BatchNorm*>(module.get())) norm->set_epsilon(epsilon);
  }
}

void set_share_of_batch(Layer& network, double share) {
  for (const auto& module : network.modules()) {
    if (auto* norm = dynamic_cast<BatchNorm*>(module.get())) norm->set_share(share);
  }
}

}  // namespace frag::models
