// SPDX-License-Identifier: Apache-2.0
//
// Turns one scale of a classifier into an ordinary network, for the exports.
#pragma once

#include <cstddef>

#include "trainer/model/classifier.h"

namespace frag::trainer {

// Returns the network of `scale`, with that scale's input size, no temperature, and all linear
// layers of its head as the last layer: a view's logits, then any attention's content and gate.
Network scale_network(const Classifier& classifier, std::size_t scale);

}  // namespace frag::trainer
