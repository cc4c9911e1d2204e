// SPDX-License-Identifier: Apache-2.0
//
// Low-rank adapters among a job's weights (Hu et al., "LoRA", 2021). An adapted linear layer
// computes with weight + up x down, of which only the two thin factors learn. Pure functions.
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "libfrag/weights/model_weights.h"

namespace frag::rounds {

// The names of an adapter's two tensors, next to its layer's "weight" in files. They never change.
inline constexpr char kAdapterDown[] = "adapter_down";  // [rank, inputs]
inline constexpr char kAdapterUp[] = "adapter_up";      // [outputs, rank]

// The rank of each adapted layer, by the layer's name, such as "blocks.3.mlp.fc1".
using Adapters = std::map<std::string, std::int64_t>;

// Finds the adapters in `layout`. Errc::bad_input if their shapes do not fit their layer.
Adapters adapters_in(const TensorLayout& layout);

// Returns the weights with each adapter added to its layer's weight and then removed. Fixed tensors
// become ordinary parameters.
ModelWeights with_merged_adapters(ModelWeights weights);

}  // namespace frag::rounds
