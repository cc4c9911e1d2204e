// SPDX-License-Identifier: Apache-2.0
//
// The optimizer's state among a job's weights. It is no part of a model, but may be sent with one
// as buffers, which the aggregator averages. Pure functions.
#pragma once

#include <string_view>

#include "libfrag/weights/model_weights.h"

namespace frag::rounds {

// The prefix of the names of the optimizer's tensors in files. It never changes.
inline constexpr char kOptimiserPrefix[] = "optimizer.";
// The fixed name prefix of a parameter's moving average. It differs from kOptimiserPrefix, because
// 0.2.0 skips tensors with that prefix and would take the parameters for the job's result.
inline constexpr char kAveragePrefix[] = "ema:";

bool is_of_optimiser(std::string_view name);  // whether it has kOptimiserPrefix or kAveragePrefix

// Whether a version holds moving averages of its parameters.
bool has_averages(const TensorLayout& version);

// Returns the usable network in a version of a job's weights: without the optimizer's state, with
// the moving averages as its parameters if it has any, and with its adapters merged (adapters.h).
ModelWeights trained_network(ModelWeights version);

}  // namespace frag::rounds
