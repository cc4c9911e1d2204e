// SPDX-License-Identifier: Apache-2.0
#include "trainer/nn/kernels/adapted.h"

#include <ATen/Functions.h>
#include <c10/core/impl/LocalDispatchKeySet.h>
#include <torch/csrc/autograd/custom_function.h>

#include <bit>

namespace frag::kernels {
namespace {

Convolution adding_layer(const at::Tensor& weight, const at::Tensor& bias) {
  return {.weight = weight.detach(), .bias = bias.detach(), .adds = true};
}

}  // namespace

// The adapter's thin products are written first, and the packed ones add to them in the same pass.
struct AdaptedLinear::Step : torch::autograd::Function<Step> {
  static at::Tensor forward(torch::autograd::AutogradContext* context, const at::Tensor& x,
                            const at::Tensor& down, const at::Tensor& up,
                            const c10::optional<at::Tensor>& added, AdaptedLinear* layer) {
    const c10::impl::ExcludeDispatchKeyGuard in_32_bits(c10::DispatchKey::AutocastCPU);
    const at::Tensor rows = x.flatten(0, 1), thin = rows.mm(down.t());
    const at::Tensor sum = added ? added->flatten(0, 1).addmm(thin, up.t()) : thin.mm(up.t());
    context->save_for_backward({rows, thin, down, up});
    context->saved_data["layer"] = std::bit_cast<std::int64_t>(layer);
    context->saved_data["adds"] = added.has_value();
    context->saved_data["passes"] = x.requires_grad();
    return layer->forward_(rows.unsqueeze(0), sum.unsqueeze(0))
        .view({x.size(0), x.size(1), -1})
        .detach();
  }

  static torch::autograd::variable_list backward(torch::autograd::AutogradContext* context,
                                                 const torch::autograd::variable_list& of_result) {
    const torch::autograd::variable_list saved = context->get_saved_variables();
    const at::Tensor &rows = saved[0], &thin = saved[1], &down = saved[2], &up = saved[3];
    const at::Tensor given = of_result[0].contiguous(), gradient = given.flatten(0, 1);
    const at::Tensor of_thin = gradient.mm(up);
    at::Tensor of_x;
    if (context->saved_data["passes"].toBool()) {
      auto* const layer = std::bit_cast<AdaptedLinear*>(context->saved_data["layer"].toInt());
      of_x = layer->backward_(gradient.unsqueeze(0), of_thin.mm(down).unsqueeze(0))
                 .view({given.size(0), given.size(1), -1});
    }
    return {of_x, of_thin.t().mm(rows), thin.t().mm(gradient).t(),
            context->saved_data["adds"].toBool() ? given : at::Tensor(), at::Tensor()};
  }
};

AdaptedLinear::AdaptedLinear(const Convolution& layer, at::ScalarType type)
    : forward_(adding_layer(layer.weight, layer.bias), type),
      backward_(adding_layer(layer.weight.transpose(0, 1), at::zeros(layer.weight.size(1))), type) {
}

at::Tensor AdaptedLinear::operator()(const at::Tensor& x, const at::Tensor& down,
                                     const at::Tensor& up, const at::Tensor& added) {
  return Step::apply(x.to(at::kFloat).contiguous(), down, up,
                     added.defined() ? c10::make_optional(added) : c10::nullopt, this);
}

}  // namespace frag::kernels
