// SPDX-License-Identifier: Apache-2.0
#include <ATen/Functions.h>
#include <ATen/TensorOperators.h>

#include "libfrag/base/error.h"
#include "libfrag/base/stop.h"
#include "trainer/model/heads/fitting.h"
#include "trainer/model/heads/standardised.h"

namespace frag::trainer {
namespace {

// The heads that solve (products + penalty) w = wanted, for standardised features. If `rows` is
// defined, w has a row for each of those.
std::vector<LinearHead> solve_ridge(const Standardised& features, const at::Tensor& products,
                                    const at::Tensor& wanted, const at::Tensor& shares,
                                    std::span<const double> penalties,
                                    const at::Tensor& rows = {}) {
  // The scores of the others sum to 1, so one of them is above this.
  const at::Tensor bias = shares.masked_fill(shares == 0, -1);
  std::vector<LinearHead> heads;
  for (const double penalty : penalties) {
    throw_if_stopped();
    const at::Tensor system = products.to(at::kDouble, false, true);
    system.diagonal().add_(penalty * static_cast<double>(features.deviation().size(0)));
    const auto [root, failed] = at::linalg_cholesky_ex(system);
    if (failed.item<int>() != 0)
      throw Error(Errc::bad_input, "the total does not hold sums of features");
    const at::Tensor solved =
        at::cholesky_solve(wanted.to(at::kDouble), root).to(wanted.scalar_type());
    heads.push_back(features.layer(rows.defined() ? rows.t().mm(solved) : solved, bias));
  }
  return heads;
}

}  // namespace

std::vector<LinearHead> fit_ridge(const Examples& examples, std::span<const double> penalties) {
  const at::Tensor weights = weights_of(examples);
  const Standardised features(examples.features, examples.width, weights);
  const at::Tensor targets =
      at::one_hot(targets_of(examples), static_cast<std::int64_t>(examples.classes)).to(at::kFloat);
  const at::Tensor shares = at::matmul(weights, targets) / targets.size(0);
  const at::Tensor root = weights.sqrt().unsqueeze(1);
  const at::Tensor x = features.rows() * root, y = (targets - shares) * root;
  // The system has a row per example or per feature, whichever are fewer; both give the same head.
  return x.size(0) < x.size(1) ? solve_ridge(features, x.mm(x.t()), y, shares, penalties, x)
                               : solve_ridge(features, x.t().mm(x), x.t().mm(y), shares, penalties);
}

std::vector<LinearHead> fit_ridge(const ExampleSums& sums, std::span<const double> penalties) {
  const auto matrix = [&](const std::vector<double>& numbers) {
    return at::tensor(numbers, at::kDouble).view({std::ssize(sums.mean), -1});
  };
  const at::Tensor products = matrix(sums.products);
  const Standardised features(matrix(sums.mean).flatten(), products.diagonal() / sums.count);
  const at::Tensor by_row = features.deviation().unsqueeze(1);
  return solve_ridge(features, products / by_row / by_row.t(), matrix(sums.with_targets) / by_row,
                     at::tensor(sums.shares, at::kDouble), penalties);
}

}  // namespace frag::trainer
