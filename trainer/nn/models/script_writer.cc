// SPDX-License-Identifier: Apache-2.0
#include "trainer/nn/models/script_writer.h"

#include <ATen/Functions.h>

#include <charconv>
#include <utility>

#include "libfrag/base/text.h"

namespace frag::models {
namespace {

struct ScriptText {
  std::string operator()(const std::string& variable) const { return variable; }
  std::string operator()(bool value) const { return value ? "True" : "False"; }
  std::string operator()(std::int64_t value) const { return std::to_string(value); }

  // TorchScript reads it back bit for bit. It needs a point or an exponent.
  std::string operator()(double value) const {
    char digits[32];
    std::string text(digits, std::to_chars(digits, digits + sizeof digits, value).ptr);
    if (text.find_first_of(".e") == std::string::npos) text += ".0";
    return text;
  }

  template <class Item>
  std::string operator()(const std::vector<Item>& items) const {
    std::vector<std::string> texts;
    for (const Item& item : items) texts.push_back((*this)(item));
    return std::string("[").append(join(texts, ", ")).append("]");
  }
};

}  // namespace

ScriptWriter::ScriptWriter(const std::shared_ptr<torch::jit::CompilationUnit>& unit)
    : unit_(unit), module_("__torch__.frag.Layer", unit, true) {}

torch::jit::Module ScriptWriter::write(const Layer& layer) {
  return write(
      [&](ProgramBody& body, const std::string& x) { body.output(layer.script(body, x)); });
}

torch::jit::Module ScriptWriter::write(const Program& program) {
  program(*this, "x");
  module_.define("def forward(self, x: Tensor):\n" + statements_ + "  return " +
                 join(outputs_, ", ") + "\n");
  return module_;
}

std::string ScriptWriter::rows(const std::string& count, std::int64_t width, const Row& row) {
  const std::string list = assign("[x.new_zeros([0, " + std::to_string(width) + "])]");
  statements_ += indent_ + "for number in range(int(" + count + ")):\n";
  const std::string outer = std::exchange(indent_, indent_ + "  ");
  assign(list + ".append(" + row(assign("torch.tensor(number)")) + ")");
  indent_ = outer;
  return assign("torch.cat(" + list + ")");
}

std::string ScriptWriter::zero_if(const std::string& holds, const std::string& message) {
  statements_ += indent_ + "assert bool(" + holds + "), \"" + message + "\"\n";
  return assign("torch.tensor(0)");
}

// TorchScript chooses the overload by the types of the arguments.
std::string ScriptWriter::add(const std::string& function,
                              const std::vector<ScriptArgument>& arguments) {
  std::vector<std::string> texts;
  for (const ScriptArgument& argument : arguments)
    texts.push_back(std::visit(ScriptText(), argument));
  return assign("torch." + function.substr(0, function.find('.')) + "(" + join(texts, ", ") +
                (function == "kthvalue" ? ")[0]" : ")"));
}

std::string ScriptWriter::tensor(const std::string& name, const at::Tensor& value) {
  if (!value.defined()) return kNoTensor;
  module_.register_buffer(name, value.detach().cpu().clone(at::MemoryFormat::Contiguous));
  return "self." + name;
}

std::string ScriptWriter::call(const std::string& name, const Layer& child, const std::string& x) {
  return call_module(name, ScriptWriter(unit_).write(child), x);
}

// A child may be named "0", which only getattr accepts.
std::string ScriptWriter::call_module(const std::string& name, const torch::jit::Module& child,
                                      const std::string& x) {
  const std::vector<std::string> path = split_text(name, '.');
  torch::jit::Module parent = module_;
  std::string place = "self";
  for (const std::string& step : path) {
    if (!parent.hasattr(step))
      parent.register_module(step, &step == &path.back() ? child : ScriptWriter(unit_).module_);
    parent = parent.attr(step).toModule();
    place.insert(0, "getattr(").append(", \"" + step + "\")");
  }
  return assign(place + ".forward(" + x + ")");
}

std::string ScriptWriter::assign(const std::string& expression) {
  std::string name = "y";
  name += std::to_string(variables_++);
  statements_ += indent_ + name + " = " + expression + "\n";
  return name;
}

torch::jit::Module write_script(const Layer& layer) {
  return ScriptWriter(std::make_shared<torch::jit::CompilationUnit>()).write(layer);
}

}  // namespace frag::models
