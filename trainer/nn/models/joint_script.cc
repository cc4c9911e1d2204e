// SPDX-License-Identifier: Apache-2.0
#include "trainer/nn/models/joint_script.h"

#include <ATen/Functions.h>
#include <torch/csrc/jit/ir/ir.h>
#include <torch/csrc/jit/passes/inliner.h>
#include <torch/library.h>

#include "trainer/nn/models/joint_batch.h"

namespace frag::models {
namespace {

using MaybeTensor = c10::optional<at::Tensor>;

at::Tensor script_batch_norm(const at::Tensor& x, const MaybeTensor& weight,
                             const MaybeTensor& bias, const MaybeTensor& mean,
                             const MaybeTensor& variance, bool training, double momentum,
                             double epsilon, bool cudnn) {
  if (!training || joint_batch() == nullptr)
    return at::batch_norm(x, weight, bias, mean, variance, training, momentum, epsilon, cudnn);
  const auto or_all = [&x](const MaybeTensor& tensor, double value) {
    return tensor && tensor->defined() ? *tensor : at::full({x.size(1)}, value, x.options());
  };
  return joint_batch_norm(
      *joint_batch(), x, {or_all(weight, 1), or_all(bias, 0), or_all(mean, 0), or_all(variance, 1)},
      momentum, epsilon);
}

at::Tensor script_dropout(const at::Tensor& x, double probability, bool training) {
  const bool by_fragment = joint_batch() != nullptr && x.dim() > 0 &&
                           x.size(0) == static_cast<std::int64_t>(joint_batch()->rows.size());
  if (training && by_fragment && probability > 0 && probability < 1)
    return drop_out(x, probability);
  return at::dropout(x, probability, training);
}

void use_joint_layers(torch::jit::Block& block) {
  for (auto next = block.nodes().begin(); next != block.nodes().end();) {
    torch::jit::Node* node = *next++;
    for (torch::jit::Block* inner : node->blocks()) use_joint_layers(*inner);
    if (node->kind() != c10::aten::batch_norm && node->kind() != c10::aten::dropout) continue;
    node->replaceWithNewSymbol(
        c10::Symbol::fromQualString(std::string("frag::") + node->kind().toUnqualString()));
    node->destroy();
  }
}

}  // namespace

TORCH_LIBRARY(frag, library) {
  library.def("batch_norm", script_batch_norm);
  library.def("dropout", script_dropout);
}

torch::jit::Module with_joint_layers(const torch::jit::Module& script) {
  torch::jit::Module joint = script.clone(/*inplace=*/true);
  const auto graph = joint.get_method("forward").graph();
  torch::jit::Inline(*graph);
  use_joint_layers(*graph->block());
  return joint;
}

}  // namespace frag::models
