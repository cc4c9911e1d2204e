// SPDX-License-Identifier: Apache-2.0
#include "trainer/nn/kernels/large_maps.h"

#include <ATen/Functions.h>
#include <torch/csrc/autograd/custom_function.h>

#include <array>
#include <memory>
#include <utility>

#include "trainer/nn/kernels/simd/enlarging.h"
#include "trainer/nn/kernels/simd/pooling.h"
#include "trainer/nn/kernels/simd/winograd.h"
#include "trainer/nn/kernels/simd/winograd_loops.h"
#include "trainer/nn/kernels/threads.h"

namespace frag::kernels {
namespace {

constexpr auto kPixelByPixel = at::MemoryFormat::ChannelsLast;

bool suits_fixed_filters(const Convolution& one) {
  const at::IntArrayRef sizes = one.weight.sizes();
  return one.on_large_maps && sizes[0] % vectors::kChannelStep == 0 &&
         sizes[1] % vectors::kChannelStep == 0 && sizes[2] == 3 && sizes[3] == 3 &&
         one.stride == 1 && one.padding == std::array<std::int64_t, 2>{1, 1} && one.groups == 1 &&
         (one.activation == Activation::none || one.activation == Activation::relu);
}

PackedStep by_fixed_filters(const Convolution& one) {
  const std::int64_t out = one.weight.size(0), in = one.weight.size(1);
  const at::Tensor weight = one.weight.contiguous(kPixelByPixel), bias = one.bias.contiguous();
  const auto filters = std::make_shared<const vectors::FixedFilters>(
      in, out, weight.data_ptr<float>(), bias.data_ptr<float>(),
      one.activation == Activation::relu);
  return [filters, in, out](const at::Tensor& given, const at::Tensor& added) {
    const at::Tensor x = given.contiguous(kPixelByPixel);
    const std::array sizes{x.size(0), out, x.size(2), x.size(3)};
    at::Tensor y = added.defined() ? added.contiguous(kPixelByPixel)
                                   : at::empty(sizes, at::kFloat, kPixelByPixel);
    TORCH_CHECK(x.size(1) == in && y.sizes().equals(sizes), "the maps do not fit the filters");
    for (std::int64_t i = 0; i < x.size(0); ++i) {
      filters->apply(
          {x.size(2), x.size(3), x[i].data_ptr<float>(), y[i].data_ptr<float>(), added.defined()},
          threads_of_libtorch());
    }
    return y;
  };
}

struct EnlargedBeside : torch::autograd::Function<EnlargedBeside> {
  static at::Tensor forward(torch::autograd::AutogradContext* context, const at::Tensor& x,
                            const at::Tensor& beside) {
    context->saved_data["sizes"] = x.sizes();
    at::Tensor y =
        at::empty({x.size(0), x.size(1) + beside.size(1), beside.size(2), beside.size(3)},
                  at::kFloat, kPixelByPixel);
    vectors::enlarge({x.size(0), x.size(2), x.size(3), x.size(1), beside.size(1)},
                     x.data_ptr<float>(), beside.data_ptr<float>(), y.data_ptr<float>(),
                     threads_of_libtorch());
    return y;
  }

  static torch::autograd::variable_list backward(torch::autograd::AutogradContext* context,
                                                 const torch::autograd::variable_list& gradients) {
    const at::Tensor of_y = gradients[0].contiguous(kPixelByPixel);
    const at::Tensor of_x =
        at::empty(context->saved_data["sizes"].toIntVector(), at::kFloat, kPixelByPixel);
    const std::int64_t channels = of_x.size(1);
    vectors::enlarging_gradient(
        {of_x.size(0), of_x.size(2), of_x.size(3), channels, of_y.size(1) - channels},
        of_y.data_ptr<float>(), of_x.data_ptr<float>(), threads_of_libtorch());
    return {of_x, of_y.slice(1, channels)};
  }
};

}  // namespace

PackedStep packed_step(Convolution convolution, at::ScalarType type) {
  if (type == at::kFloat && suits_fixed_filters(convolution)) return by_fixed_filters(convolution);
  return [kernel = std::make_shared<PackedConvolution>(std::move(convolution), type)](
             const at::Tensor& x, const at::Tensor& added) { return (*kernel)(x, added); };
}

at::Tensor pooled_by_three(const at::Tensor& given) {
  const at::Tensor x = given.contiguous(kPixelByPixel);
  const vectors::PoolShape shape{x.size(2) / 2, x.size(3) / 2, x.size(1)};
  at::Tensor y =
      at::empty({x.size(0), shape.channels, shape.rows, shape.columns}, at::kFloat, kPixelByPixel);
  for (std::int64_t i = 0; i < x.size(0); ++i)
    vectors::pool_overlapping(shape, x[i].data_ptr<float>(), y[i].data_ptr<float>());
  return y;
}

bool can_pool_by_three(const at::Tensor& x) {
  return x.scalar_type() == at::kFloat && x.size(1) % vectors::kChannelStep == 0 &&
         x.size(2) % 2 == 0 && x.size(3) % 2 == 0;
}

at::Tensor upsample_and_concat(const at::Tensor& x, const at::Tensor& beside) {
  TORCH_CHECK(beside.size(0) == x.size(0) && beside.size(2) == 2 * x.size(2) &&
                  beside.size(3) == 2 * x.size(3),
              "the maps beside must be twice as large");
  if (x.is_cpu() && x.scalar_type() == at::kFloat && beside.scalar_type() == at::kFloat)
    return EnlargedBeside::apply(x.contiguous(kPixelByPixel), beside.contiguous(kPixelByPixel));
  const at::Tensor large =
      at::upsample_bilinear2d(x.to(at::kFloat), beside.sizes().slice(2), false);
  return at::cat({large.to(beside.scalar_type()), beside}, 1);
}

}  // namespace frag::kernels
