// SPDX-License-Identifier: Apache-2.0
//
// Helpers for operators.cc and recent_operators.cc, which convert LibTorch's functions to ONNX.
#pragma once

#include <functional>
#include <map>
#include <string_view>

#include "trainer/model/export/onnx/operators.h"

namespace frag::onnx {

using Numbers = std::vector<std::int64_t>;

// A call of a LibTorch function that is to be converted: its arguments, its result and the graph.
class Call {
 public:
  Call(const std::vector<Value>& arguments, const at::Tensor& result, Graph& into)
      : example(result), graph(into), arguments_(arguments) {}

  const at::Tensor& example;  // the call's result for the example input
  Graph& graph;

  const c10::IValue& at(std::size_t i) const { return arguments_.at(i).example; }
  bool has(std::size_t i) const { return i < arguments_.size() && !at(i).isNone(); }
  std::int64_t whole(std::size_t i) const { return at(i).toInt(); }
  double number(std::size_t i) const { return at(i).toScalar().toDouble(); }
  bool is_true(std::size_t i) const { return has(i) && at(i).toBool(); }
  Numbers numbers(std::size_t i) const {
    return at(i).isInt() ? Numbers{whole(i)} : at(i).toIntVector();
  }
  const std::vector<std::string>& names(std::size_t i) const { return arguments_.at(i).names; }

  // Returns the name of argument `i` in the graph, adding a constant if needed; "" if left out.
  std::string operator[](std::size_t i) const {
    if (!has(i)) return "";
    if (!names(i).empty()) return names(i).front();
    return at(i).isTensor() ? graph.constant(at(i).toTensor()) : graph.constant(number(i));
  }

  std::string add(const char* type, const std::vector<std::string>& inputs,
                  const std::vector<Attribute>& attributes = {}) const {
    return graph.add(type, inputs, attributes);
  }

 private:
  const std::vector<Value>& arguments_;
};

using Converter = std::function<std::string(const Call&)>;

inline Converter same_arguments(const char* type, std::size_t count) {
  return [type, count](const Call& call) {
    std::vector<std::string> inputs;
    for (std::size_t i = 0; i < count; ++i) inputs.push_back(call[i]);
    return call.add(type, inputs);
  };
}

// Returns the converters, by function name, that override the default ones for Readers::recent.
const std::map<std::string_view, Converter>& recent_converters();

}  // namespace frag::onnx
