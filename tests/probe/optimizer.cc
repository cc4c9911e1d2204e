// SPDX-License-Identifier: Apache-2.0
//
// Runs an optimizer for optimizers_test.py, which compares it with PyTorch's.
//
//   probe optimizer KIND RATE MOMENTUM WEIGHT_DECAY STEPS [KIND ...]
//
// The model has the parameters w [2, 3] = 0.1, 0.2, ... and b [2] = 1, -1. In step t, from 1, the
// gradient of element i is sin(t + i) for w and cos(t + i) for b. In step 2, b has no gradient.
// Prints w and b after each of STEPS steps, with nine digits per number.
#include <ATen/Functions.h>
#include <c10/core/GradMode.h>

#include <algorithm>
#include <cmath>
#include <cstdio>
#include <stdexcept>

#include "tests/probe/probe.h"
#include "trainer/nn/training/optimiser.h"

using namespace frag;
using namespace frag::trainer;

namespace {

struct TwoTensors : models::Model {
  at::Tensor w =
      register_parameter("w", at::arange(1, 7).to(at::kFloat).mul(0.1).view({2, 3}).contiguous());
  at::Tensor b = register_parameter("b", at::tensor({1.0f, -1.0f}));

  at::Tensor forward(const at::Tensor& x) override { return x; }
  std::string script(models::ScriptBody&, const std::string& x) const override { return x; }
};

OptimiserKind optimizer_named(const std::string& name) {
  const auto* const found = std::find(std::begin(kOptimiserNames), std::end(kOptimiserNames), name);
  if (found == std::end(kOptimiserNames)) throw std::invalid_argument("unknown optimizer " + name);
  return static_cast<OptimiserKind>(found - std::begin(kOptimiserNames));
}

at::Tensor gradient(const at::Tensor& like, int step, double (*wave)(double)) {
  at::Tensor gradient = at::empty_like(like);
  for (std::int64_t i = 0; i < like.numel(); ++i) {
    gradient.data_ptr<float>()[i] = static_cast<float>(wave(step + static_cast<double>(i)));
  }
  return gradient;
}

void print_numbers(const at::Tensor& tensor) {
  for (std::int64_t i = 0; i < tensor.numel(); ++i)
    std::printf("%.9g\n", tensor.data_ptr<float>()[i]);
}

void run_optimizer(const probe::Words& words) {
  const auto number = [&words](std::size_t i) { return std::stod(words.at(i)); };
  const TwoTensors model;
  Optimiser optimiser(model, {{.optimizer = optimizer_named(words.at(0)),
                               .momentum = number(2),
                               .weight_decay = number(3)}});
  for (int step = 1; step <= static_cast<int>(number(4)); ++step) {
    optimiser.clear_gradients();
    at::Tensor(model.w).mutable_grad() = gradient(model.w, step, std::sin);
    if (step != 2) at::Tensor(model.b).mutable_grad() = gradient(model.b, step, std::cos);
    optimiser.step(number(1));
    print_numbers(model.w);
    print_numbers(model.b);
  }
}

}  // namespace

void probe::optimizer(const Words& words) {
  constexpr int kWords = 5;
  for (auto first = words.begin(); words.end() - first >= kWords; first += kWords)
    run_optimizer({first, first + kWords});
}
