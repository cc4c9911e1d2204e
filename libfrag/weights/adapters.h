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

// A layer's tensors in files, next to its "weight"; the names never change.
inline constexpr char kAdapterDown[] = "adapter_down";  // [rank, inputs]
inline constexpr char kAdapterUp[] = "adapter_up";      // [outputs, rank]

// The rank of each adapted layer, by its name: "blocks.3.mlp.fc1".
using Adapters = std::map<std::string, std::int64_t>;

// Errc::bad_input if the tensors of an adapter do not fit each other and their layer.
Adapters adapters_in(const TensorLayout& layout);

// The same network as an ordinary one: each adapter is added to its layer's weight, and no tensor
// is fixed.
ModelWeights with_merged_adapters(ModelWeights weights);

}  // namespace frag::rounds
