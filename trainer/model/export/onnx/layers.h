// SPDX-License-Identifier: Apache-2.0
//
// Writes our own networks as ONNX, without TorchScript.
#pragma once

#include <string>
#include <vector>

#include "trainer/model/export/onnx/graph.h"
#include "trainer/nn/models/script_body.h"

namespace frag::onnx {

// Adds what `layer` does in evaluation mode with `input`, a tensor of shape [n, sizes...], and
// returns its result's name. Computes one example, because some operators need sizes.
std::string convert_layers(const models::Layer& layer, const std::string& input,
                           const std::vector<std::int64_t>& sizes, Graph& graph);

// A tensor of the graph, with its numbers for one input.
struct Computed {
  std::string name;
  at::Tensor example;
};

// Adds a program to a graph for recent readers, computes it for the example, and returns its
// outputs.
std::vector<Computed> convert_program(const models::Program& program, const Computed& input,
                                      Graph& graph);

}  // namespace frag::onnx
