// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/export/onnx/layers.h"

#include <ATen/Functions.h>
#include <ATen/core/dispatch/Dispatcher.h>

#include <algorithm>
#include <unordered_map>
#include <utility>

#include "libfrag/base/error.h"
#include "libfrag/base/stop.h"
#include "trainer/model/export/onnx/operators.h"

namespace frag::onnx {
namespace {

c10::OperatorHandle find_function(const std::string& name, const std::string& overload) {
  return c10::Dispatcher::singleton().findSchemaOrThrow(("aten::" + name).c_str(),
                                                        overload.c_str());
}

bool takes_whole_number(const c10::Argument& argument) {
  const c10::TypeKind kind = argument.type()->kind();
  return kind == c10::TypeKind::IntType || kind == c10::TypeKind::SymIntType;
}

class GraphWriter : public models::ProgramBody {
 public:
  explicit GraphWriter(Graph& graph) : graph_(graph) { values_[models::kNoTensor] = {}; }

  std::string write(const models::Layer& layer, Value input) {
    return values_.at(layer.script(*this, keep(std::move(input)))).names.at(0);
  }

  std::vector<Computed> write(const models::Program& program, const Computed& input) {
    program(*this, keep({input.example, {input.name}}));
    return outputs_;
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
      const bool is_count = argument.example.isTensor() &&
                            takes_whole_number(handle.schema().arguments()[stack.size()]);
      stack.push_back(is_count ? argument.example.toTensor().item() : argument.example);
      varies = varies || !argument.names.empty();
    }
    handle.callBoxed(&stack);
    Value result{stack.at(0), {}};
    if (varies && writes_)
      result.names = {convert(name, arguments, result.example.toTensor(), graph_)};
    return keep(std::move(result));
  }

  std::string tensor(const std::string& /*name*/, const at::Tensor& value) override {
    return value.defined() ? keep({value.detach().cpu(), {}}) : models::kNoTensor;
  }

  std::string call(const std::string& /*name*/, const models::Layer& child,
                   const std::string& x) override {
    return child.script(*this, x);
  }

  // The first pass writes the loop, also if the example has no rows. The others only compute.
  std::string rows(const std::string& count, std::int64_t width, const Row& row) override {
    const auto wanted = values_.at(count).example.toTensor().item<std::int64_t>();
    std::vector<at::Tensor> examples;
    const auto pass = [&](const std::string& number) {
      throw_if_stopped();
      const Value& result =
          values_.at(row(keep({at::scalar_tensor(std::ssize(examples), at::kLong), {number}})));
      examples.push_back(result.example.toTensor());
      return writes_ ? result.names.at(0) : "";
    };
    const std::string stacked = graph_.loop(name_of(values_.at(count), graph_), pass);
    for (writes_ = false; std::ssize(examples) < wanted;) pass("");
    writes_ = true;
    return keep({at::cat(examples).slice(0, 0, wanted),
                 {graph_.add("Reshape", {stacked, graph_.constant(models::Integers{-1, width})})}});
  }

  // ONNX has no assertion, but it fails on a place beyond a tensor.
  std::string zero_if(const std::string& holds, const std::string& message) override {
    const Value& truth = values_.at(holds);
    if (!truth.example.toTensor().item<bool>()) throw Error(Errc::bad_input, message);
    const at::Tensor zero = at::scalar_tensor(0, at::kLong);
    const std::string place = graph_.add(
        "Where", {truth.names.at(0), graph_.constant(zero), graph_.constant(zero.add(1))});
    const std::string name = graph_.add("Gather", {graph_.constant(zero.view(1)), place});
    graph_.name_last(message);
    return keep({zero, {name}});
  }

  void forget(const std::string& variable) noexcept override { values_.erase(variable); }

  void output(const std::string& variable) override {
    const Value& value = values_.at(variable);
    outputs_.push_back({name_of(value, graph_), value.example.toTensor()});
  }

 private:
  std::string keep(Value value) {
    std::string variable = std::to_string(variables_++);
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
    const bool varies = writes_ && std::ranges::any_of(variables, [this](const std::string& one) {
                          return !values_.at(one).names.empty();
                        });
    for (const std::string& variable : variables) {
      const Value& item = values_.at(variable);
      examples.push_back(item.example.toTensor());
      if (varies) names.push_back(name_of(item, graph_));
    }
    return {examples, names};
  }

  Graph& graph_;
  std::unordered_map<std::string, Value> values_;
  std::size_t variables_ = 0;
  bool writes_ = true;
  std::vector<Computed> outputs_;
};

}  // namespace

std::string convert_layers(const models::Layer& layer, const std::string& input,
                           const std::vector<std::int64_t>& sizes, Graph& graph) {
  return GraphWriter(graph).write(layer, example_input(input, sizes));
}

std::vector<Computed> convert_program(const models::Program& program, const Computed& input,
                                      Graph& graph) {
  return GraphWriter(graph).write(program, input);
}

}  // namespace frag::onnx
