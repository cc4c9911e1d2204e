// SPDX-License-Identifier: Apache-2.0
//
// Encodes a change of weights as fixed-point integers that add up over sites. Pure functions.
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

// Encodes `change`, from rounds::change_from(), times `weight` as integers to be summed. Throws
// sums::Refusal if a number is not finite or too large, which means that the training has diverged.
std::vector<std::int64_t> integers_of_change(const rounds::ModelWeights& start,
                                             const rounds::ModelWeights& change,
                                             std::int64_t weight);

// Decodes a `total` of integers_of_change() into the weighted mean change, in the form of
// rounds::change_from(). Errc::bad_input if the total does not fit `start` or has no weight.
rounds::ModelWeights mean_change(rounds::ModelWeights start, std::span<const std::int64_t> total);

}  // namespace frag::trainer
