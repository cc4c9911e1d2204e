// SPDX-License-Identifier: Apache-2.0
//
// Writes TorchScript as ONNX.
#pragma once

#include <torch/csrc/jit/api/module.h>

#include <string>

#include "trainer/export/onnx/graph.h"

namespace frag::onnx {

// Adds what `module` does in evaluation mode with `input`, a tensor of shape [n, sizes...], and
// returns its result's name. Follows one example through the code, so that conditions on sizes are
// decided. Throws Error (bad_input) that names what ONNX cannot express.
std::string convert(const torch::jit::Module& module, const std::string& input,
                    const std::vector<std::int64_t>& sizes, Graph& graph);

}  // namespace frag::onnx
