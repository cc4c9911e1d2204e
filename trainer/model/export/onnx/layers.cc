// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/export/onnx/layers.h"

#include <ATen/core/dispatch/Dispatcher.h>

#include <algorithm>
#include <unordered_map>
#include <utility>

#include "trainer/model/export/onnx/operators.h"
#include "trainer/nn/models/script_body.h"

namespace frag::onnx {
namespace {

c10::OperatorHandle find_function(const std::string& name, const std::string& overload) {
  return c10::Dispatcher::singleton().findSchemaOrThrow(("aten::" + name).c_str(),
                                                        overload.c_str());
}

class GraphWriter : public models::ScriptBody {
 public:
  explicit GraphWriter(Graph& graph) : graph_(graph) { values_[models::kNoTensor] = {}; }

  std::string write(const models::Layer& layer, Value input) {
    return values_.at(layer.script(*this, keep(std::move(input)))).names.at(0);
  }

  std::string add(const std::string& function,
                  const std::vector<models::ScriptArgument>& given) override {
    const std::size_t dot = function.find('.');
    const std::string name = function.substr(0, dot);
    const auto handle =
        find_function(name, dot == std::string::npos ? "" : function.substr(dot + 1));
    const std::vector<Value> arguments = with_defaults(given, handle.schema());
    std::vector<c10::IValue> stack;
    bool varies = false;
    for (const Value& argument : arguments) {
      stack.push_back(argument.example);
      varies = varies || !argument.names.empty();
    }
    handle.callBoxed(&stack);
    Value result{stack.at(0), {}};
    if (varies) result.names = {convert(name, arguments, result.example.toTensor(), graph_)};
    return keep(std::move(result));
  }

  std::string tensor(const std::string& /*name*/, const at::Tensor& value) override {
    return value.defined() ? keep({value.detach().cpu(), {}}) : models::kNoTensor;
  }

  std::string call(const std::string& /*name*/, const models::Layer& child,
                   const std::string& x) override {
    return child.script(*this, x);
  }

 private:
  std::string keep(Value value) {
    std::string variable = std::to_string(values_.size());
    values_[variable] = std::move(value);
    return variable;
  }

  std::vector<Value> with_defaults(const std::vector<models::ScriptArgument>& given,
                                   const c10::FunctionSchema& schema) {
    std::vector<Value> all;
    for (const models::ScriptArgument& argument : given)
      all.push_back(std::visit([this](const auto& one) { return this->value_of(one); }, argument));
    while (all.size() < schema.arguments().size())
      all.push_back({schema.arguments()[all.size()].default_value().value(), {}});
    return all;
  }

  template <class Setting>
  static Value value_of(const Setting& setting) {
    return {setting, {}};
  }

  Value value_of(const std::string& variable) { return values_.at(variable); }

  Value value_of(const models::Variables& variables) {
    std::vector<at::Tensor> examples;
    std::vector<std::string> names;
    const bool varies = std::ranges::any_of(
        variables, [this](const std::string& one) { return !values_.at(one).names.empty(); });
    for (const std::string& variable : variables) {
      const Value& item = values_.at(variable);
      examples.push_back(item.example.toTensor());
      if (varies) names.push_back(name_of(item, graph_));
    }
    return {examples, names};
  }

  Graph& graph_;
  std::unordered_map<std::string, Value> values_;
};

}  // namespace

std::string convert_layers(const models::Layer& layer, const std::string& input,
                           const std::vector<std::int64_t>& sizes, Graph& graph) {
  return GraphWriter(graph).write(layer, example_input(input, sizes));
}

}  // namespace frag::onnx
