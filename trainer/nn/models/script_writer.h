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

// Writes the module of one layer.
class ScriptWriter : public ScriptBody {
 public:
  // The modules of a saved file must share one compilation unit.
  explicit ScriptWriter(const std::shared_ptr<torch::jit::CompilationUnit>& unit);

  // Call it once.
  torch::jit::Module write(const Layer& layer);

  std::string add(const std::string& function,
                  const std::vector<ScriptArgument>& arguments) override;
  std::string tensor(const std::string& name, const at::Tensor& value) override;
  std::string call(const std::string& name, const Layer& child, const std::string& x) override;
  std::string call_module(const std::string& name, const torch::jit::Module& child,
                          const std::string& x);

 private:
  std::string assign(const std::string& expression);

  std::shared_ptr<torch::jit::CompilationUnit> unit_;
  torch::jit::Module module_;
  std::string statements_;
  int variables_ = 0;
};

// A module with forward(self, x: Tensor) -> Tensor that computes what `layer` does in evaluation
// mode. Its tensors are copies.
torch::jit::Module write_script(const Layer& layer);

}  // namespace frag::models
