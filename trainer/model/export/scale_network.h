// SPDX-License-Identifier: Apache-2.0
//
// One scale of a classifier as an ordinary network, whose last layer is all linear layers
// of the scale's head.
#pragma once

#include <cstddef>

#include "trainer/model/classifier.h"

namespace frag::trainer {

// It has the scale's input and no temperature. A view's row holds
// its logits, then the content and the gate of the attention, if there is one.
Network scale_network(const Classifier& classifier, std::size_t scale);

}  // namespace frag::trainer
