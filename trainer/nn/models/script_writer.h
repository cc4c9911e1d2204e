// SPDX-License-Identifier: Apache-2.0
//
// Writes a network as self-contained TorchScript modules, one for each layer.
//
// The result only evaluates; train() changes nothing. Tensors keep their names; those not needed
// for evaluation are left out.
#pragma once

#include <torch/csrc/jit/api/module.h>

#include <memory>
#include <string>
#include <vector>

#include "trainer/nn/models/script_body.h"

namespace frag::models {

// Writes the module of one layer, or of a program.
class ScriptWriter : public ProgramBody {
 public:
  // The modules of a saved file must share one compilation unit.
  explicit ScriptWriter(const std::shared_ptr<torch::jit::CompilationUnit>& unit);

  // Call one of these, once.
  torch::jit::Module write(const Layer& layer);
  torch::jit::Module write(const Program& program);

  std::string add(const std::string& function,
                  const std::vector<ScriptArgument>& arguments) override;
  std::string tensor(const std::string& name, const at::Tensor& value) override;
  std::string call(const std::string& name, const Layer& child, const std::string& x) override;
  std::string call_module(const std::string& name, const torch::jit::Module& child,
                          const std::string& x);
  std::string rows(const std::string& count, std::int64_t width, const Row& row) override;
  std::string zero_if(const std::string& holds, const std::string& message) override;
  void output(const std::string& variable) override { outputs_.push_back(variable); }

 private:
  std::string assign(const std::string& expression);

  std::shared_ptr<torch::jit::CompilationUnit> unit_;
  torch::jit::Module module_;
  std::string statements_, indent_ = "  ";
  Variables outputs_;
  int variables_ = 0;
};

// A module with forward(self, x: Tensor) -> Tensor that computes what `layer` does in evaluation
// mode. Its tensors are copies.
torch::jit::Module write_script(const Layer& layer);

}  // namespace frag::models
