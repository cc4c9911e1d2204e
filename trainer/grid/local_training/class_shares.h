// SPDX-License-Identifier: Apache-2.0
//
// Nodes with different classes, and the last layer of their common network.
#pragma once

#include <cstdint>
#include <vector>

#include "libfrag/weights/model_weights.h"
#include "trainer/data/settings/model_card.h"

namespace frag::trainer {

// Multiplies what each class's weights in the last layer changed by the class's frequency in
// `counts`, relative to that of a node with even classes. So a mean over nodes counts each of them
// for what it saw of a class; otherwise, nodes that lack it would hold its weights back. Moving
// averages, which are absolute, move from those in `start` by the same factors.
void weigh_classes(rounds::ModelWeights& change, const rounds::ModelWeights& start,
                   const ModelCard& card, const std::vector<std::uint64_t>& counts);

}  // namespace frag::trainer
