// SPDX-License-Identifier: Apache-2.0
#include <ATen/Functions.h>

#include <map>
#include <mutex>
#include <set>
#include <string_view>
#include <utility>
#include <vector>

#include "trainer/nn/kernels/kernels.h"
#include "trainer/nn/kernels/onednn.h"
#include "trainer/nn/kernels/trial.h"

namespace frag::kernels {
namespace {

using Sizes = dnnl::memory::dims;
constexpr auto kChannelsLast = at::MemoryFormat::ChannelsLast;
constexpr std::int64_t kFewestBlockedChannels = 16;

std::int64_t places_in(std::int64_t edge, std::int64_t kernel, std::int64_t stride,
                       std::int64_t padding) {
  return (edge + 2 * padding - kernel) / stride + 1;
}

void reorder(const dnnl::memory& from, const dnnl::memory& to) {
  execute(dnnl::reorder(from, to), {{DNNL_ARG_FROM, from}, {DNNL_ARG_TO, to}});
}

// A tensor of maps in the layout that a primitive wants, which may need a copy.
class MapsInLayout {
 public:
  MapsInLayout(const at::Tensor& maps, const dnnl::memory::desc& layout)
      : given_(memory_of(maps, layout_of_maps(maps.sizes().vec(), maps.scalar_type()))) {
    if (given_.get_desc() != layout)
      copy_ = at::empty(static_cast<std::int64_t>(layout.get_size()), at::kByte);
    wanted_ = copy_.defined() ? memory_of(copy_, layout) : given_;
  }

  const dnnl::memory& memory() const { return wanted_; }
  void load() const {
    if (copy_.defined()) reorder(given_, wanted_);
  }
  void store() const {
    if (copy_.defined()) reorder(wanted_, given_);
  }

 private:
  dnnl::memory given_, wanted_;
  at::Tensor copy_;
};

dnnl::primitive_attr steps_after(const Convolution& convolution) {
  dnnl::post_ops steps;
  if (convolution.adds) steps.append_sum();
  switch (convolution.activation) {
    case Activation::none:
      break;
    case Activation::relu:
      append_function(steps, dnnl::algorithm::eltwise_relu);
      break;
    case Activation::relu6:
      append_function(steps, dnnl::algorithm::eltwise_clip, 0, 6);
      break;
    case Activation::gelu:
      append_function(steps, dnnl::algorithm::eltwise_gelu_erf);
      break;
    case Activation::hard_swish:
      // oneDNN 2 has this slope and offset built in.
      append_function(steps, dnnl::algorithm::eltwise_hardswish, 1.0F / 6, 0.5F);
      break;
  }
  dnnl::primitive_attr attributes;
  attributes.set_post_ops(steps);
  // oneDNN's own would belong to the thread that made the plan.
  attributes.set_scratchpad_mode(dnnl::scratchpad_mode::user);
  return attributes;
}

}  // namespace

struct PackedConvolution::Impl {
  // For one size of the input.
  struct Plan {
    dnnl::convolution_forward::primitive_desc layouts;
    dnnl::convolution_forward primitive;
    dnnl::memory weights;
    at::ScalarType input, result;
  };

  const Convolution convolution;
  const at::ScalarType type;
  std::map<std::pair<Sizes, at::ScalarType>, Plan> plans{};
  std::mutex planning{};  // guards `plans`

  // oneDNN gives groups a dimension of their own.
  Sizes grouped_sizes() const {
    Sizes sizes = convolution.weight.sizes().vec();
    if (convolution.groups == 1) return sizes;
    sizes[0] /= convolution.groups;
    sizes.insert(sizes.begin(), convolution.groups);
    return sizes;
  }

  dnnl::memory weights_in(const dnnl::memory::desc& layout) const {
    for (const auto& [key, plan] : plans) {
      if (plan.weights.get_desc() == layout) return plan.weights;
    }
    const at::Tensor plain = convolution.weight.contiguous().view(grouped_sizes());
    const dnnl::memory from = memory_of(plain, layout_of(plain));
    dnnl::memory to(layout, engine());
    reorder(from, to);
    return to;
  }

  Plan new_plan(const Sizes& in, at::ScalarType products, at::ScalarType result) const {
    const at::IntArrayRef kernel = convolution.weight.sizes();
    const std::int64_t stride = convolution.stride;
    const Sizes padding(convolution.padding.begin(), convolution.padding.end());
    const Sizes out{in[0], kernel[0], places_in(in[2], kernel[2], stride, padding[0]),
                    places_in(in[3], kernel[3], stride, padding[1])};
    const dnnl::memory::desc weights(grouped_sizes(), data_type(products),
                                     dnnl::memory::format_tag::any);
    const at::ScalarType input = products == at::kChar ? at::kByte : products;
    const auto choose = [&](dnnl::memory::format_tag order) {
      return choose_code<dnnl::convolution_forward>(
          steps_after(convolution), kInference, dnnl::algorithm::convolution_direct,
          dnnl::memory::desc(in, data_type(input), order), weights, layout_of(convolution.bias),
          dnnl::memory::desc(out, data_type(result), order), Sizes{stride, stride}, padding,
          padding);
    };
    auto layouts = choose(dnnl::memory::format_tag::nhwc);
    // This kernel is up to three times as fast on blocks of channels, which repays two copies.
    if (std::string_view(layouts.impl_info_str()) == "jit:avx2" && convolution.groups == 1 &&
        kernel[1] >= kFewestBlockedChannels)
      layouts = choose(dnnl::memory::format_tag::any);
    return {layouts, dnnl::convolution_forward(layouts), weights_in(layouts.weights_desc()), input,
            result};
  }

  at::Tensor run(const Plan& plan, const at::Tensor& x, const at::Tensor& added) const {
    const at::Tensor in = x.to(plan.input).contiguous(kChannelsLast);
    const Sizes sizes = sizes_of(plan.layouts.dst_desc());
    at::Tensor out = added.defined() ? added.to(plan.result).contiguous(kChannelsLast)
                                     : at::empty(sizes, plan.result, kChannelsLast);
    TORCH_CHECK(out.sizes().equals(sizes) && added.defined() == convolution.adds);
    const dnnl::memory::desc room = plan.layouts.scratchpad_desc();
    const at::Tensor scratch = at::empty(static_cast<std::int64_t>(room.get_size()), at::kByte);
    const MapsInLayout source(in, plan.layouts.src_desc()), result(out, plan.layouts.dst_desc());
    source.load();
    if (convolution.adds) result.load();
    execute(plan.primitive, {{DNNL_ARG_SCRATCHPAD, memory_of(scratch, room)},
                             {DNNL_ARG_SRC, source.memory()},
                             {DNNL_ARG_WEIGHTS, plan.weights},
                             {DNNL_ARG_BIAS, memory_of(convolution.bias, plan.layouts.bias_desc())},
                             {DNNL_ARG_DST, result.memory()}});
    result.store();
    return out;
  }

  // Floats give the same sums, only slower. A transformer repeats its sizes, so each is tried once.
  Plan checked_plan_of_bytes(const Sizes& in) const {
    thread_local std::set<std::pair<Sizes, Sizes>> trusted;
    const std::pair key(in, grouped_sizes());
    Plan whole = new_plan(in, at::kChar, at::kFloat);
    if (trusted.contains(key)) return whole;
    Plan exact = new_plan(in, at::kFloat, at::kFloat);
    const at::Tensor x = trial_bytes(in);
    if (!agree(run(whole, x, {}), run(exact, x, {}), 1e-5F)) return exact;
    trusted.insert(key);
    return whole;
  }

  Plan checked_plan(const Sizes& in, at::ScalarType result) const {
    if (type == at::kChar) return checked_plan_of_bytes(in);
    Plan exact = new_plan(in, at::kFloat, at::kFloat);
    if (type == at::kFloat) return exact;
    const Plan rounded = new_plan(in, type, result);
    const at::Tensor x = trial_numbers(in);
    const auto tried = [&](const Plan& plan) {
      return run(plan, x,
                 convolution.adds ? at::zeros(sizes_of(plan.layouts.dst_desc())) : at::Tensor());
    };
    return agree(tried(rounded), tried(exact)) ? rounded : exact;
  }
};

PackedConvolution::PackedConvolution(Convolution convolution, at::ScalarType type)
    : impl_(new Impl{std::move(convolution), type}) {}

PackedConvolution::~PackedConvolution() = default;

at::Tensor PackedConvolution::operator()(const at::Tensor& x, const at::Tensor& added) {
  const at::ScalarType usual = impl_->type == at::kChar ? at::kFloat : impl_->type;
  const at::ScalarType result = added.defined() ? added.scalar_type() : usual;
  const std::pair key(x.sizes().vec(), result);
  std::unique_lock lock(impl_->planning);
  auto plan = impl_->plans.find(key);
  if (plan == impl_->plans.end())
    plan = impl_->plans.emplace(key, impl_->checked_plan(key.first, result)).first;
  lock.unlock();
  return impl_->run(plan->second, x, added).to(result);
}

at::Tensor max_pool(const at::Tensor& x, std::int64_t kernel, std::int64_t stride,
                    std::int64_t padding) {
  const at::Tensor in = x.contiguous(kChannelsLast);
  at::Tensor out = at::empty({x.size(0), x.size(1), places_in(x.size(2), kernel, stride, padding),
                              places_in(x.size(3), kernel, stride, padding)},
                             x.options(), kChannelsLast);
  const auto from = layout_of_maps(in.sizes().vec(), x.scalar_type());
  const auto to = layout_of_maps(out.sizes().vec(), x.scalar_type());
  const auto pool = max_pooling(from, to, {stride, stride}, {kernel, kernel}, {padding, padding});
  execute(pool, {{DNNL_ARG_SRC, memory_of(in, from)}, {DNNL_ARG_DST, memory_of(out, to)}});
  return out;
}

}  // namespace frag::kernels
