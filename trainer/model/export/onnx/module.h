// SPDX-License-Identifier: Apache-2.0
//
// Writes a user's TorchScript module as ONNX.
#pragma once

#include <string>

#include "trainer/model/export/onnx/graph.h"
#include "trainer/nn/models/layer.h"

namespace frag::onnx {

// Adds what `module` does in evaluation mode with `input`, a tensor of shape [n, sizes...], and
// returns its result's name. Follows one example through the code, so that conditions on sizes are
// decided. Throws Error (bad_input) that names what ONNX cannot express.
std::string convert_module(const models::Layer& module, const std::string& input,
                           const std::vector<std::int64_t>& sizes, Graph& graph);

}  // namespace frag::onnx
