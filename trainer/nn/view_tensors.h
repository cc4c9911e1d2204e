// SPDX-License-Identifier: Apache-2.0
//
// The tensors that a weights file has in addition to its network: the heads of its views, and the
// summary of its training features.
#pragma once

#include <utility>

#include "libfrag/weights/model_weights.h"
#include "trainer/data/settings/model_card.h"

namespace frag::trainer {

// The prefix of the tensors that a classifier of views stores in addition to its network.
inline constexpr const char* kViewTensors = "views.";
inline constexpr const char* kPixelTensors = "pixels.";  // for a classifier of pixels instead
inline constexpr const char* kTrainedTensors = "views.network.";
inline constexpr const char* kFamiliarMean = "views.familiar.mean";
inline constexpr const char* kFamiliarScale = "views.familiar.scale";
inline constexpr const char* kFamiliarDirections = "views.familiar.directions";

// Moves the tensors of the heads and the feature summary out of `weights`, and returns them. If the
// model has none, tensors with such prefixes stay, because they belong to a user's module.
inline rounds::ModelWeights take_view_tensors(rounds::ModelWeights& weights,
                                              const ModelCard& card) {
  const bool has_views = !card.views.empty() || weights.layout.find(kFamiliarDirections) != nullptr;
  if (!has_views && card.shrink == 0) return {};
  rounds::ModelWeights network{.layout = {.tensors = {}, .card = weights.layout.card, .report = {}},
                               .numbers = {}};
  rounds::ModelWeights heads;
  for (std::size_t i = 0; i < weights.numbers.size(); ++i) {
    const rounds::TensorInfo& tensor = weights.layout.tensors[i];
    rounds::ModelWeights& part =
        tensor.name.starts_with(has_views ? kViewTensors : kPixelTensors) ? heads : network;
    part.layout.tensors.push_back(tensor);
    part.numbers.push_back(std::move(weights.numbers[i]));
  }
  weights = std::move(network);
  return heads;
}

}  // namespace frag::trainer
