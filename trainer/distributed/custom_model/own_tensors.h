// SPDX-License-Identifier: Apache-2.0
//
// Checks the tensors of a user's own model against those of a job. Pure functions.
#pragma once

#include <string>

#include "libfrag/weights/model_weights.h"

namespace frag::trainer {

// Throws Errc::refused if the tensors of `own` and `job` differ in name, shape or data type. The
// message lists differences, and calls the owner of `own` by `whose`.
void check_same_tensors(const rounds::TensorLayout& job, const rounds::TensorLayout& own,
                        const std::string& whose);

// `own` with the tensor order, tensor kinds and card of `job`. Errors as check_same_tensors().
rounds::ModelWeights in_layout(const rounds::TensorLayout& job, rounds::ModelWeights own,
                               const std::string& whose);

// The name of the first tensor with NaN or infinity; empty if there is none.
std::string first_not_finite(const rounds::ModelWeights& weights);

}  // namespace frag::trainer
