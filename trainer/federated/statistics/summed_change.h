// SPDX-License-Identifier: Apache-2.0
//
// A change of weights as integers that can be added. Pure functions.
//
// The tensors come in the order of the starting weights: parameters as start - now, the others as
// now - start, each times the site's weight and 2^28. The last integer is that weight. So nothing
// is clipped, and a mean is exact to 2e-9.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "libfrag/weights/model_weights.h"

namespace frag::trainer {

std::size_t change_length(const rounds::TensorLayout& start);

// `change` as rounds::change_from() makes it. Throws sums::Refusal if a number is not finite or too
// large, which means that the training has diverged.
std::vector<std::int64_t> integers_of_change(const rounds::ModelWeights& start,
                                             const rounds::ModelWeights& change,
                                             std::int64_t weight);

// The weighted mean of a total, in the same form. Errc::bad_input if it has no weight.
rounds::ModelWeights mean_change(rounds::ModelWeights start, std::span<const std::int64_t> total);

}  // namespace frag::trainer
