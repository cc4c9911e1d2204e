// SPDX-License-Identifier: Apache-2.0
#include <ATen/Functions.h>

#include <map>
#include <tuple>
#include <utility>
#include <vector>

#include "trainer/network/kernels/kernels.h"
#include "trainer/network/kernels/onednn.h"

namespace frag::kernels {
namespace {

using Sizes = dnnl::memory::dims;

std::int64_t places_in(std::int64_t edge, std::int64_t kernel, std::int64_t stride,
                       std::int64_t padding) {
  return (edge + 2 * padding - kernel) / stride + 1;
}

dnnl::primitive_attr steps_after(const Convolution& convolution) {
  dnnl::post_ops steps;
  if (convolution.adds) steps.append_sum();
  switch (convolution.activation) {
    case Activation::none:
      break;
    case Activation::relu:
      steps.append_eltwise(1, dnnl::algorithm::eltwise_relu, 0, 0);
      break;
    case Activation::relu6:
      steps.append_eltwise(1, dnnl::algorithm::eltwise_clip, 0, 6);
      break;
    case Activation::gelu:
      steps.append_eltwise(1, dnnl::algorithm::eltwise_gelu_erf, 0, 0);
      break;
    case Activation::hard_swish:
      steps.append_eltwise(1, dnnl::algorithm::eltwise_hardswish, 0, 0);
      break;
  }
  dnnl::primitive_attr attributes;
  attributes.set_post_ops(steps);
  return attributes;
}

}  // namespace

void Convolution::scale(const at::Tensor& factors) {
  weight = weight * factors.view({-1, 1, 1, 1});
  bias = bias * factors;
}

struct PackedConvolution::Impl {
  // For one size of the input.
  struct Plan {
    dnnl::convolution_forward::primitive_desc layouts;
    dnnl::convolution_forward primitive;
    dnnl::memory weights;
  };

  Convolution convolution;  // without its weight, once that is packed
  const at::ScalarType type;
  const Sizes weight_sizes = convolution.weight.sizes().vec();
  std::vector<dnnl::memory> packed{};  // plans share those with equal layouts
  std::map<std::pair<Sizes, at::ScalarType>, Plan> plans{};

  // oneDNN gives groups a dimension of their own.
  Sizes grouped_sizes() const {
    Sizes sizes = weight_sizes;
    if (convolution.groups == 1) return sizes;
    sizes[0] /= convolution.groups;
    sizes.insert(sizes.begin(), convolution.groups);
    return sizes;
  }

  dnnl::memory weights_in(const dnnl::memory::desc& layout) {
    for (const dnnl::memory& weights : packed) {
      if (weights.get_desc() == layout) return weights;
    }
    const at::Tensor plain =
        packed.empty() ? std::exchange(convolution.weight, {}).contiguous().view(grouped_sizes())
                       : at::Tensor();
    const dnnl::memory from = packed.empty() ? memory_of(plain, layout_of(plain)) : packed.front();
    const dnnl::memory to(layout, engine());
    execute(dnnl::reorder(from, to), {{DNNL_ARG_FROM, from}, {DNNL_ARG_TO, to}});
    return packed.emplace_back(to);
  }

  const Plan& plan_for(const Sizes& in, at::ScalarType result) {
    if (const auto known = plans.find({in, result}); known != plans.end()) return known->second;
    const std::int64_t stride = convolution.stride;
    const Sizes padding(convolution.padding.begin(), convolution.padding.end());
    const Sizes out{in[0], weight_sizes[0], places_in(in[2], weight_sizes[2], stride, padding[0]),
                    places_in(in[3], weight_sizes[3], stride, padding[1])};
    const dnnl::convolution_forward::primitive_desc layouts(
        {dnnl::prop_kind::forward_inference,
         dnnl::algorithm::convolution_direct,
         layout_of_maps(in, type),
         {grouped_sizes(), data_type(type), dnnl::memory::format_tag::any},
         layout_of(convolution.bias),
         layout_of_maps(out, result),
         {stride, stride},
         padding,
         padding},
        steps_after(convolution), engine());
    const Plan plan{layouts, dnnl::convolution_forward(layouts),
                    weights_in(layouts.weights_desc())};
    return plans.emplace(std::pair(in, result), plan).first->second;
  }
};

PackedConvolution::PackedConvolution(Convolution convolution, at::ScalarType type)
    : impl_(new Impl{std::move(convolution), type}) {}

PackedConvolution::~PackedConvolution() = default;

at::Tensor PackedConvolution::operator()(const at::Tensor& x, const at::Tensor& added) {
  constexpr auto kOrder = at::MemoryFormat::ChannelsLast;
  TORCH_CHECK(added.defined() == impl_->convolution.adds);
  const at::Tensor in = x.to(impl_->type).contiguous(kOrder);
  const auto& [layouts, primitive, weights] =
      impl_->plan_for(in.sizes().vec(), added.defined() ? added.scalar_type() : impl_->type);
  const Sizes sizes = layouts.dst_desc().dims();
  at::Tensor out =
      added.defined() ? added.contiguous(kOrder) : at::empty(sizes, in.options(), kOrder);
  TORCH_CHECK(out.sizes().equals(sizes));
  execute(primitive, {{DNNL_ARG_SRC, memory_of(in, layouts.src_desc())},
                      {DNNL_ARG_WEIGHTS, weights},
                      {DNNL_ARG_BIAS, memory_of(impl_->convolution.bias, layouts.bias_desc())},
                      {DNNL_ARG_DST, memory_of(out, layouts.dst_desc())}});
  return out;
}

at::Tensor max_pool(const at::Tensor& x, std::int64_t kernel, std::int64_t stride,
                    std::int64_t padding) {
  constexpr auto kOrder = at::MemoryFormat::ChannelsLast;
  const at::Tensor in = x.contiguous(kOrder);
  at::Tensor out = at::empty({x.size(0), x.size(1), places_in(x.size(2), kernel, stride, padding),
                              places_in(x.size(3), kernel, stride, padding)},
                             x.options(), kOrder);
  const auto from = layout_of_maps(in.sizes().vec(), x.scalar_type());
  const auto to = layout_of_maps(out.sizes().vec(), x.scalar_type());
  const dnnl::pooling_forward pool({{dnnl::prop_kind::forward_inference,
                                     dnnl::algorithm::pooling_max,
                                     from,
                                     to,
                                     {stride, stride},
                                     {kernel, kernel},
                                     {padding, padding},
                                     {padding, padding}},
                                    engine()});
  execute(pool, {{DNNL_ARG_SRC, memory_of(in, from)}, {DNNL_ARG_DST, memory_of(out, to)}});
  return out;
}

}  // namespace frag::kernels
