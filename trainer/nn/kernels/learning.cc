// SPDX-License-Identifier: Apache-2.0
#include "trainer/nn/kernels/learning.h"

#include <ATen/Functions.h>
#include <c10/core/impl/LocalDispatchKeySet.h>
#include <torch/csrc/autograd/custom_function.h>

#include "trainer/nn/kernels/simd/winograd.h"
#include "trainer/nn/kernels/simd/winograd_loops.h"
#include "trainer/nn/kernels/threads.h"

namespace frag::kernels {
namespace {

using torch::autograd::AutogradContext;
using torch::autograd::variable_list;
constexpr auto kByPixel = at::MemoryFormat::ChannelsLast;

bool is_by_pixel(const at::Tensor& maps) {
  return maps.is_cpu() && maps.dim() == 4 && maps.suggest_memory_format() == kByPixel;
}

template <class Number = float>
Number* numbers_or_null(const at::Tensor& tensor) {
  return tensor.defined() ? tensor.data_ptr<Number>() : nullptr;
}

vectors::ConvolutionShape shape_for(const at::Tensor& x, const at::Tensor& weight, bool pools) {
  return {x.size(0), x.size(2), x.size(3), weight.size(1), weight.size(0), x.size(1), pools};
}

// Its tensors are in channels-last order.
struct Winograd : torch::autograd::Function<Winograd> {
  static at::Tensor forward(AutogradContext* context, const at::Tensor& x, const at::Tensor& weight,
                            bool pools, std::int64_t tile) {
    const vectors::ConvolutionShape shape = shape_for(x, weight, pools);
    at::Tensor y = at::empty({shape.images, shape.out, shape.result_rows(), shape.result_columns()},
                             at::kFloat, kByPixel);
    const at::Tensor chosen = pools ? at::empty({y.numel()}, at::kByte) : at::Tensor();
    vectors::convolve(shape, static_cast<int>(tile),
                      {x.data_ptr<float>(), weight.data_ptr<float>(), y.data_ptr<float>(),
                       numbers_or_null<std::uint8_t>(chosen)},
                      threads_of_libtorch());
    context->save_for_backward({x, weight, chosen});
    context->saved_data["tile"] = tile;
    return y;
  }

  static variable_list backward(AutogradContext* context, const variable_list& gradients) {
    const variable_list saved = context->get_saved_variables();
    const at::Tensor &x = saved[0], &weight = saved[1], &chosen = saved[2];
    const auto gradient_of = [](const at::Tensor& tensor) {
      return tensor.requires_grad() ? at::empty(tensor.sizes(), at::kFloat, kByPixel)
                                    : at::Tensor();
    };
    const at::Tensor of_y = gradients[0].contiguous(kByPixel);
    const at::Tensor of_x = gradient_of(x), of_weight = gradient_of(weight);
    vectors::convolution_gradients(
        shape_for(x, weight, chosen.defined()),
        static_cast<int>(context->saved_data["tile"].toInt()),
        {x.data_ptr<float>(), weight.data_ptr<float>(), of_y.data_ptr<float>(),
         numbers_or_null<std::uint8_t>(chosen), numbers_or_null(of_x), numbers_or_null(of_weight)},
        threads_of_libtorch());
    return {of_x, of_weight, {}, {}};
  }
};

// Appends channels of zeros.
at::Tensor with_channels(const at::Tensor& maps, std::int64_t channels) {
  if (maps.size(1) == channels) return maps.contiguous(kByPixel);
  return at::constant_pad_nd(maps.permute({0, 2, 3, 1}), {0, channels - maps.size(1)})
      .permute({0, 3, 1, 2})
      .contiguous(kByPixel);
}

// Of x, weight, bias, mean and variance.
vectors::Norm norm_of(const variable_list& tensors, AutogradContext* context) {
  const at::Tensor& x = tensors[0];
  return {.rows = x.numel() / x.size(1),
          .channels = x.size(1),
          .bfloat16 = x.scalar_type() == at::kBFloat16,
          .after = static_cast<vectors::AfterNorm>(context->saved_data["after"].toInt()),
          .epsilon = context->saved_data["epsilon"].toDouble(),
          .x = x.data_ptr(),
          .weight = tensors[1].data_ptr<float>(),
          .bias = tensors[2].data_ptr<float>(),
          .mean = tensors[3].data_ptr<float>(),
          .variance = tensors[4].data_ptr<float>()};
}

struct ActivatedNorm : torch::autograd::Function<ActivatedNorm> {
  // Fills `mean` and `variance`.
  static at::Tensor forward(AutogradContext* context, const at::Tensor& x, const at::Tensor& weight,
                            const at::Tensor& bias, const at::Tensor& mean,
                            const at::Tensor& variance, double epsilon, std::int64_t after) {
    const variable_list tensors{x, weight, bias, mean, variance};
    context->save_for_backward(tensors);
    context->saved_data["epsilon"] = epsilon;
    context->saved_data["after"] = after;
    at::Tensor y = at::empty(x.sizes(), x.scalar_type(), kByPixel);
    vectors::normalise(norm_of(tensors, context), y.data_ptr(), threads_of_libtorch());
    return y;
  }

  static variable_list backward(AutogradContext* context, const variable_list& gradients) {
    const variable_list saved = context->get_saved_variables();
    const at::Tensor of_y = gradients[0].contiguous(kByPixel);
    const at::Tensor of_x = at::empty(of_y.sizes(), of_y.scalar_type(), kByPixel);
    const at::Tensor of_weight = at::empty_like(saved[1]), of_bias = at::empty_like(saved[2]);
    vectors::norm_gradients(
        norm_of(saved, context),
        {of_y.data_ptr(), of_x.data_ptr(), of_weight.data_ptr<float>(), of_bias.data_ptr<float>()},
        threads_of_libtorch());
    return {of_x, of_weight, of_bias, {}, {}, {}, {}};
  }
};

}  // namespace

at::Tensor convolved(const at::Tensor& x, const at::Tensor& weight, const at::Tensor& bias,
                     bool pools) {
  constexpr std::int64_t kStep = vectors::kChannelStep;
  const bool mixed = !c10::impl::tls_is_dispatch_key_excluded(c10::DispatchKey::AutocastCPU);
  if (mixed || !is_by_pixel(x) || x.scalar_type() != at::kFloat || weight.size(0) % kStep != 0)
    return {};
  TORCH_CHECK(x.size(1) == weight.size(1), "the maps do not fit the filters");
  vectors::ConvolutionShape shape = shape_for(x, weight, pools);
  shape.in = (shape.in + kStep - 1) / kStep * kStep;
  const std::int64_t tile = vectors::fastest_tile(shape);
  if (tile == 0) return {};
  at::Tensor y =
      Winograd::apply(x.contiguous(kByPixel), with_channels(weight, shape.in), pools, tile);
  return bias.defined() ? y.add_(bias.view({-1, 1, 1})) : y;
}

Normalised normalised(const at::Tensor& x, const at::Tensor& weight, const at::Tensor& bias,
                      double epsilon, vectors::AfterNorm after) {
  const bool known = x.scalar_type() == at::kFloat || x.scalar_type() == at::kBFloat16;
  if (!known || !is_by_pixel(x) || x.size(1) % vectors::kChannelStep != 0) return {};
  TORCH_CHECK(x.size(1) == bias.numel(), "the maps do not fit the norm");
  const at::Tensor mean = at::empty({x.size(1)}), variance = at::empty({x.size(1)});
  return {ActivatedNorm::apply(x.contiguous(kByPixel), weight, bias, mean, variance, epsilon,
                               static_cast<std::int64_t>(after)),
          mean, variance};
}

void gelu_to(const at::Tensor& x, const at::Tensor& y) {
  TORCH_CHECK(x.is_contiguous(kByPixel) && y.is_contiguous(kByPixel) && x.sizes() == y.sizes());
  vectors::gelu(x.data_ptr<float>(), x.numel(), y.data_ptr<float>(), threads_of_libtorch());
}

}  // namespace frag::kernels
