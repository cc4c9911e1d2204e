// SPDX-License-Identifier: Apache-2.0
//
// The tensors that a weights file has for the heads of its views, in addition to its network.
#pragma once

#include <utility>

#include "libfrag/weights/model_weights.h"

namespace frag::trainer {

// What their names begin with.
inline constexpr const char* kViewTensors = "views.";

// Moves them out of `weights`.
inline rounds::ModelWeights take_view_heads(rounds::ModelWeights& weights) {
  rounds::ModelWeights network{.layout = {.tensors = {}, .card = weights.layout.card, .report = {}},
                               .numbers = {}};
  rounds::ModelWeights heads;
  for (std::size_t i = 0; i < weights.numbers.size(); ++i) {
    const rounds::TensorInfo& tensor = weights.layout.tensors[i];
    rounds::ModelWeights& part = tensor.name.starts_with(kViewTensors) ? heads : network;
    part.layout.tensors.push_back(tensor);
    part.numbers.push_back(std::move(weights.numbers[i]));
  }
  weights = std::move(network);
  return heads;
}

}  // namespace frag::trainer
