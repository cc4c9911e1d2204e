// SPDX-License-Identifier: Apache-2.0
//
// The update of the optimizer Muon (Jordan et al., "Muon: an optimizer for hidden layers in neural
// networks", 2024). Only for files that may include LibTorch.
#pragma once

#include <ATen/core/Tensor.h>

namespace frag::trainer {

// Whether the parameter has several rows (outputs) and columns, as the filters of convolutions do.
bool is_matrix(const at::Tensor& parameter);

// Subtracts `rate` times `direction` from `parameter`, after three Newton-Schulz steps have brought
// the direction's singular values near 1. With `fixed_norm`, `parameter` is first scaled to rows of
// length 1 on average, so that `rate` is relative to its size.
void move_orthogonally(const at::Tensor& parameter, const at::Tensor& direction, double rate,
                       bool fixed_norm);

}  // namespace frag::trainer
