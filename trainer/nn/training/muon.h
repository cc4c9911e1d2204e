// SPDX-License-Identifier: Apache-2.0
//
// The step of Muon for a matrix (Jordan et al., "Muon: an optimizer for hidden layers in neural
// networks", 2024). Only for files that compute.
#pragma once

#include <ATen/core/Tensor.h>

namespace frag::trainer {

// Whether the parameter is a matrix with a row per output. Filters of convolutions are.
bool is_matrix(const at::Tensor& parameter);

// Subtracts `rate` times `direction`, with all its singular values brought near 1 by three steps of
// Newton and Schulz. With `fixed_norm`, the matrix is first scaled to rows of length 1 on average,
// so that `rate` is relative to it.
void move_orthogonally(const at::Tensor& parameter, const at::Tensor& direction, double rate,
                       bool fixed_norm);

}  // namespace frag::trainer
