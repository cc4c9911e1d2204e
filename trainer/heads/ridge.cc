// SPDX-License-Identifier: Apache-2.0
#include <ATen/Functions.h>
#include <ATen/TensorOperators.h>

#include "libfrag/base/stop.h"
#include "trainer/heads/fitting.h"
#include "trainer/heads/standardised.h"

namespace frag::trainer {

std::vector<ViewHead> fit_ridge(const Bags& bags, const Labels& labels, const ItemRows& rows,
                                std::span<const double> penalties) {
  throw_if_stopped();
  std::vector<std::span<const float>> means;
  means.reserve(rows.size());
  for (const std::uint32_t row : rows) means.push_back(bags.mean(row));
  const at::Tensor weights = weights_at(labels, rows);
  const Standardised features(means, bags.width(), weights);
  const at::Tensor targets =
      at::one_hot(labels_at(labels, rows), static_cast<std::int64_t>(labels.classes))
          .to(at::kFloat);
  const at::Tensor bias = at::matmul(weights, targets) / std::ssize(rows);

  // The system has a row per item or per feature, whichever are fewer; both give the same head.
  const at::Tensor root = weights.sqrt().unsqueeze(1);
  const at::Tensor x = features.rows() * root;
  const at::Tensor y = (targets - bias) * root;
  const bool by_items = x.size(0) < x.size(1);
  const at::Tensor products = (by_items ? x.mm(x.t()) : x.t().mm(x)).to(at::kDouble);
  const at::Tensor wanted = (by_items ? y : x.t().mm(y)).to(at::kDouble);
  // The scores of the others sum to 1, so one of them is above this.
  const at::Tensor lowered = bias.masked_fill(bias == 0, -1);
  std::vector<ViewHead> heads;
  for (const double penalty : penalties) {
    const at::Tensor system = products.clone();
    system.diagonal().add_(penalty * static_cast<double>(bags.width()));
    const at::Tensor solved =
        at::cholesky_solve(wanted, at::linalg_cholesky(system)).to(at::kFloat);
    heads.push_back({features.layer(by_items ? x.t().mm(solved) : solved, lowered)});
  }
  return heads;
}

}  // namespace frag::trainer
