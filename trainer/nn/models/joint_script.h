// SPDX-License-Identifier: Apache-2.0
//
// Lets the batch norms and dropouts of a TorchScript module see the batch of all ranks.
#pragma once

#include <torch/csrc/jit/api/module.h>

namespace frag::models {

// A clone of `script` that shares its tensors, but whose batch norms and dropouts see the batch of
// all ranks (joint_batch.h). It cannot be saved for other programs.
torch::jit::Module with_joint_layers(const torch::jit::Module& script);

}  // namespace frag::models
