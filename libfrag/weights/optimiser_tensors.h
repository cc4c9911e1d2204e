// SPDX-License-Identifier: Apache-2.0
//
// The optimizer's memory among a job's weights. It is no part of a model, but may travel with one
// as buffers, which the aggregator averages. Pure functions.
#pragma once

#include <string_view>

#include "libfrag/weights/model_weights.h"

namespace frag::rounds {

// The beginnings of names in files; they never change.
inline constexpr char kOptimiserPrefix[] = "optimizer.";
// The moving average of a parameter. It has a prefix of its own, because 0.2.0 skips tensors with
// the other and would take the parameters for the job's result.
inline constexpr char kAveragePrefix[] = "ema:";

bool is_of_optimiser(std::string_view name);  // by either prefix

// Whether a version holds moving averages of its parameters.
bool has_averages(const TensorLayout& version);

// The network that a version stands for: without the optimizer's memory, with the moving
// averages as its parameters if it has any, and with its adapters merged (adapters.h).
ModelWeights trained_network(ModelWeights version);

}  // namespace frag::rounds
