// SPDX-License-Identifier: Apache-2.0
#include "trainer/nn/training/muon.h"

#include <ATen/Functions.h>

#include <algorithm>
#include <cmath>

namespace frag::trainer {
namespace {

constexpr int kNewtonSteps = 3;
// One step turns a singular value s into s (a + b s^2 + c s^4). The slope at 0 is as steep as can
// be.
constexpr double kNewtonA = 3.4445, kNewtonB = -4.7750, kNewtonC = 2.0315;
constexpr double kLeastNorm = 1e-12;

// The matrix Q for which Q X is X after all steps, if `gram` is X X'. It is smaller than X, which
// thus enters only two products.
at::Tensor orthogonaliser(at::Tensor gram) {
  at::Tensor all;
  for (int step = 1; step <= kNewtonSteps; ++step) {
    const at::Tensor factor = at::addmm(gram, gram, gram, kNewtonB, kNewtonC);
    factor.diagonal().add_(kNewtonA);
    all = all.defined() ? factor.mm(all) : factor;
    if (step < kNewtonSteps) gram = factor.mm(gram).mm(factor);
  }
  return all;
}

}  // namespace

bool is_matrix(const at::Tensor& parameter) {
  return parameter.dim() > 1 && parameter.size(0) > 1 && parameter.numel() > parameter.size(0);
}

void move_orthogonally(const at::Tensor& parameter, const at::Tensor& direction, double rate,
                       bool fixed_norm) {
  // The order of the columns does not matter, so they stay as they lie in memory.
  const bool by_pixel = !parameter.is_contiguous() && parameter.dim() == 4;
  const auto ordered = [by_pixel](const at::Tensor& tensor) {
    return by_pixel ? tensor.permute({0, 2, 3, 1}) : tensor;
  };
  const std::int64_t rows = parameter.size(0), columns = parameter.numel() / rows;
  const at::Tensor in_place = ordered(parameter), dense = in_place.contiguous();
  const at::Tensor weight = dense.view({rows, columns});
  const at::Tensor x = ordered(direction).reshape({rows, columns});

  const bool wide = rows <= columns;
  const at::Tensor gram = wide ? x.mm(x.t()) : x.t().mm(x);
  const double norm = std::sqrt(gram.trace().item<double>()) + kLeastNorm;
  const at::Tensor turn = orthogonaliser(gram.div_(norm * norm));

  const double tall =
      std::sqrt(std::max(1.0, static_cast<double>(rows) / static_cast<double>(columns)));
  double kept = 1;
  if (fixed_norm) {
    const auto squares = dense.view(-1).dot(dense.view(-1)).item<double>();
    kept = std::sqrt(static_cast<double>(rows)) / (std::sqrt(squares) + kLeastNorm);
  }
  weight.addmm_(wide ? turn : x, wide ? x : turn, kept, -rate * tall / norm);
  if (!dense.is_same(in_place)) in_place.copy_(dense);
}

}  // namespace frag::trainer
