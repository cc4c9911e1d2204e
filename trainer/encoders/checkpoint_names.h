// SPDX-License-Identifier: Apache-2.0
//
// Finds the network in a checkpoint, and gives its tensors torchvision's names. Pure; any thread.
#pragma once

#include <string>
#include <vector>

#include "libfrag/weights/model_weights.h"

namespace frag::trainer {

// Strips a wrapper's prefix ("module.", "model.backbone.") from the tensors' names. Drops tensors
// without that prefix and returns their names, first any convolutions that take the image. Throws
// Errc::bad_input for several networks with prefixes.
std::vector<std::string> unwrap_network(rounds::ModelWeights& weights);

// Gives a ResNet of the library transformers the tensor names of torchvision. Ignores other models.
void rename_transformers_tensors(rounds::TensorLayout& layout);

}  // namespace frag::trainer
