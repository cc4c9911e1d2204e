// SPDX-License-Identifier: Apache-2.0
//
// One scale of a classifier as an ordinary exported network, whose last layer is all linear layers
// of the scale's head.
#pragma once

#include <torch/csrc/jit/api/module.h>

#include <cstddef>

#include "trainer/viewing/classifier.h"

namespace frag::trainer {

// As Network::torchscript(), at the scale's input and without a temperature. A view's row holds
// its logits, then the content and the gate of the attention, if there is one.
torch::jit::Module scale_module(const Classifier& classifier, std::size_t scale);

}  // namespace frag::trainer
