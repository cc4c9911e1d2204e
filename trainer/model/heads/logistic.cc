// SPDX-License-Identifier: Apache-2.0
#include <ATen/Functions.h>
#include <c10/core/GradMode.h>
#include <torch/types.h>
// After torch/types.h, which it needs but does not include.
#include <torch/optim/lbfgs.h>

#include <algorithm>

#include "libfrag/base/stop.h"
#include "trainer/model/heads/standardised.h"

namespace frag::trainer {

LinearHead fit_logistic(const Examples& examples, double decay, Convergence convergence) {
  const bool exact = convergence == Convergence::exact;
  const at::ScalarType type = exact ? at::kDouble : at::kFloat;
  const at::Tensor weights = weights_of(examples).to(type), labels = targets_of(examples);
  const Standardised features(examples.features, examples.width, weights);
  const auto classes = static_cast<std::int64_t>(examples.classes);
  at::Tensor weight = at::zeros({classes, features.rows().size(1)}, type).requires_grad_();
  at::Tensor bias = at::zeros({classes}, type).requires_grad_();
  torch::optim::LBFGS optimiser(std::vector<at::Tensor>{weight, bias},
                                torch::optim::LBFGSOptions(1)
                                    .max_iter(exact ? 200 : 50)
                                    .history_size(exact ? 100 : 10)
                                    .line_search_fn("strong_wolfe"));
  optimiser.step([&] {
    throw_if_stopped();
    optimiser.zero_grad();
    const at::Tensor losses = at::cross_entropy_loss(at::linear(features.rows(), weight, bias),
                                                     labels, {}, at::Reduction::None);
    at::Tensor loss = (losses * weights).mean() + weight.square().sum() * (decay / 2);
    loss.backward();
    return loss;
  });
  const c10::NoGradGuard no_grad;
  return features.layer(weight.t(), bias);
}

}  // namespace frag::trainer
