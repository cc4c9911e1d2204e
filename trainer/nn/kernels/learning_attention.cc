// SPDX-License-Identifier: Apache-2.0
#include "trainer/nn/kernels/learning_attention.h"

#include <ATen/Functions.h>
#include <c10/core/impl/LocalDispatchKeySet.h>
#include <torch/csrc/autograd/custom_function.h>

#include <cmath>

#include "trainer/nn/kernels/kernels.h"
#include "trainer/nn/kernels/threads.h"

namespace frag::kernels {
namespace {

// [N, tokens, parts * width] as [N, parts, heads, tokens, width / heads]
at::Tensor by_heads(const at::Tensor& x, std::int64_t parts, std::int64_t heads) {
  return x.detach().view({x.size(0), x.size(1), parts, heads, -1}).permute({0, 2, 3, 1, 4});
}

// For one image. The shares are computed again, so that the forward pass is that of inference.
void write_gradients_of_heads(const at::Tensor& x, const at::Tensor& of_result,
                              const at::Tensor& of_x) {
  const at::Tensor queries = x[0], keys = x[1], values = x[2];
  const double factor = 1 / std::sqrt(static_cast<double>(x.size(3)));
  const at::Tensor shares = queries.bmm(keys.mT()).mul_(factor).softmax(2);
  const at::Tensor of_scores =
      at::_softmax_backward_data(of_result.bmm(values.mT()), shares, 2, at::kFloat).mul_(factor);
  of_x[0].copy_(of_scores.bmm(keys));
  of_x[1].copy_(of_scores.mT().bmm(queries));
  of_x[2].copy_(shares.mT().bmm(of_result));
}

struct AttentionStep : torch::autograd::Function<AttentionStep> {
  static at::Tensor forward(torch::autograd::AutogradContext* context, const at::Tensor& x,
                            std::int64_t heads) {
    const c10::impl::ExcludeDispatchKeyGuard in_32_bits(c10::DispatchKey::AutocastCPU);
    context->save_for_backward({x});
    context->saved_data["heads"] = heads;
    return attention(x, heads);
  }

  static torch::autograd::variable_list backward(torch::autograd::AutogradContext* context,
                                                 const torch::autograd::variable_list& of_result) {
    const std::int64_t heads = context->saved_data["heads"].toInt();
    const at::Tensor x = context->get_saved_variables()[0], of_x = at::empty_like(x);
    const at::Tensor from = by_heads(x, 3, heads), to = by_heads(of_x, 3, heads);
    const at::Tensor given = by_heads(of_result[0].contiguous(), 1, heads);
    threads_of_libtorch().share(x.size(0), [&](std::int64_t begin, std::int64_t end) {
      const at::AutoDispatchBelowADInplaceOrView without_gradients;
      for (std::int64_t i = begin; i < end; ++i)
        write_gradients_of_heads(from[i], given[i][0], to[i]);
    });
    return {of_x, at::Tensor()};
  }
};

}  // namespace

at::Tensor learning_attention(const at::Tensor& x, std::int64_t heads) {
  return AttentionStep::apply(x.to(at::kFloat).contiguous(), heads);
}

}  // namespace frag::kernels
