// SPDX-License-Identifier: Apache-2.0
//
// Finds a network among the tensors of a checkpoint, and gives them torchvision's names.
//
// Pure functions; any thread.
#pragma once

#include <string>
#include <vector>

#include "libfrag/weights/model_weights.h"

namespace frag::trainer {

// Removes what wrappers put before the names ("module.", "model.backbone."). Tensors without that
// prefix are dropped, and their names returned, first those that could change the image. Throws
// Errc::bad_input for several networks with prefixes.
std::vector<std::string> unwrap_network(rounds::ModelWeights& weights);

// For the ResNets of the library transformers. Other weights stay as they are.
void rename_transformers_tensors(rounds::TensorLayout& layout);

}  // namespace frag::trainer
