// SPDX-License-Identifier: Apache-2.0
//
// Writes our own networks as ONNX, without TorchScript.
#pragma once

#include <string>
#include <vector>

#include "trainer/model/export/onnx/graph.h"
#include "trainer/nn/models/script_body.h"

namespace frag::onnx {

// Adds to `graph` what `layer` does in evaluation mode with `input`, a tensor of shape [n,
// sizes...], and returns the result's name. Computes an example, since some operators need sizes.
std::string convert_layers(const models::Layer& layer, const std::string& input,
                           const std::vector<std::int64_t>& sizes, Graph& graph);

// A tensor of the graph, with its value for the example input.
struct Computed {
  std::string name;
  at::Tensor example;
};

// Adds `program` to a graph for Readers::recent, runs it on the example, and returns its outputs.
std::vector<Computed> convert_program(const models::Program& program, const Computed& input,
                                      Graph& graph);

}  // namespace frag::onnx
