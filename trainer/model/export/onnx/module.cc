// SPDX-License-Identifier: Apache-2.0
#include "trainer/model/export/onnx/module.h"

#include <c10/core/GradMode.h>
#include <torch/csrc/jit/ir/constants.h>
#include <torch/csrc/jit/ir/ir.h>
#include <torch/csrc/jit/passes/freeze_module.h>
#include <torch/csrc/jit/passes/remove_mutation.h>

#include <unordered_map>

#include "trainer/model/export/onnx/operators.h"
#include "trainer/nn/models/script_writer.h"

namespace frag::onnx {
namespace {

namespace jit = torch::jit;

class Conversion {
 public:
  explicit Conversion(Graph& graph) : graph_(graph) {}

  void set(const jit::Value* name, Value value) { values_[name] = std::move(value); }
  const Value& get(const jit::Value* name) const { return values_.at(name); }

  void run(const jit::Block& block) {
    for (const jit::Node* node : block.nodes()) {
      if (node->kind() == c10::prim::Constant) {
        set(node->output(), {jit::toIValue(node->output()).value(), {}});
      } else if (node->kind() == c10::prim::If) {
        branch(*node);
      } else if (node->kind() == c10::prim::ListConstruct) {
        set(node->output(), list(*node));
      } else {
        call(*node);
      }
    }
  }

 private:
  void branch(const jit::Node& node) {
    const jit::Block& taken = *node.blocks()[get(node.input()).example.toBool() ? 0 : 1];
    run(taken);
    for (std::size_t i = 0; i < node.outputs().size(); ++i)
      set(node.outputs()[i], get(taken.outputs()[i]));
  }

  Value list(const jit::Node& node) {
    const c10::TypePtr type = node.output()->type()->expectRef<c10::ListType>().getElementType();
    c10::impl::GenericList items(type);
    Value value;
    for (const jit::Value* input : node.inputs()) {
      const Value& item = get(input);
      items.push_back(item.example);
      value.counts_fragments = value.counts_fragments || item.counts_fragments;
      if (item.example.isTensor()) value.names.push_back(name_of(item, graph_));
    }
    value.example = items;
    return value;
  }

  void call(const jit::Node& node) {
    const std::string function = node.kind().toQualString();
    if (node.maybeOperator() == nullptr) refuse("its code has " + function);
    std::vector<Value> arguments;
    jit::Stack stack;
    bool varies = false;
    for (const jit::Value* input : node.inputs()) {
      arguments.push_back(get(input));
      stack.push_back(arguments.back().example);
      varies = varies || !arguments.back().names.empty();
    }
    const bool counts = counts_fragments(function, arguments);
    node.getOperation()(stack);
    for (std::size_t i = 0; i < node.outputs().size(); ++i) {
      Value value{stack.at(i), {}, counts};
      if (varies && value.example.isTensor())
        value.names = {convert(function, arguments, value.example.toTensor(), graph_)};
      set(node.outputs()[i], std::move(value));
    }
  }

  // Whether the result is the number of fragments, or a list that begins with it. Only a new shape
  // may depend on it: other results would be right for the example alone.
  static bool counts_fragments(const std::string& function, const std::vector<Value>& arguments) {
    if (arguments.empty()) return false;
    const bool first = arguments.size() < 2 || arguments[1].example == c10::IValue(0);
    if (function == "aten::size") return first && !arguments[0].names.empty();
    if (function == "aten::__getitem__") return first && arguments[0].counts_fragments;
    if (function == "aten::view" || function == "aten::reshape") return false;
    for (const Value& value : arguments) {
      if (value.counts_fragments && value.example.isInt())
        refuse("it computes with the number of fragments");
    }
    return false;
  }

  Graph& graph_;
  std::unordered_map<const jit::Value*, Value> values_;
};

}  // namespace

std::string convert_module(const models::Layer& module, const std::string& input,
                           const std::vector<std::int64_t>& sizes, Graph& graph) {
  const c10::NoGradGuard no_grad;
  jit::Module evaluating = models::write_script(module);
  evaluating.eval();
  const jit::Module frozen = jit::freeze_module(evaluating);
  const std::shared_ptr<jit::Graph> code = frozen.get_method("forward").graph();
  jit::RemoveTensorMutation(code);

  Conversion conversion(graph);
  conversion.set(code->inputs().at(0), {});  // the module, of which nothing is left
  conversion.set(code->inputs().at(1), example_input(input, sizes));
  conversion.run(*code->block());
  return conversion.get(code->outputs().at(0)).names.at(0);
}

}  // namespace frag::onnx
