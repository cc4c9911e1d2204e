// SPDX-License-Identifier: Apache-2.0
//
// What each function of LibTorch is in ONNX.
#pragma once

#include <ATen/core/ivalue.h>

#include <string>
#include <vector>

#include "trainer/model/export/onnx/graph.h"

namespace frag::onnx {

// An argument or result, as it was for an example with kExampleFragments. `names` is empty if the
// value is the same for every input: a weight or a setting. Otherwise it names the tensor in the
// graph, or the tensors of a list.
struct Value {
  c10::IValue example;
  std::vector<std::string> names;
  bool counts_fragments = false;  // a number or shape that depends on how many there are
};

inline constexpr std::int64_t kExampleFragments = 3;

// Zeros of shape [kExampleFragments, sizes...] for the tensor `name` of the graph.
Value example_input(const std::string& name, std::vector<std::int64_t> sizes);

// The name of a tensor in the graph. A weight is added to it.
std::string name_of(const Value& tensor, Graph& graph);

// Says why the network cannot be written. Throws Error (bad_input).
[[noreturn]] void refuse(const std::string& why);

// Adds what `function`, such as "aten::relu", does with the arguments, and returns its result's
// name. `example` is that result. Throws Error (bad_input) if ONNX has no such operator.
std::string convert(const std::string& function, const std::vector<Value>& arguments,
                    const at::Tensor& example, Graph& graph);

}  // namespace frag::onnx
