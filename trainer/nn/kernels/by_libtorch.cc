// SPDX-License-Identifier: Apache-2.0
//
// kernels.h and processor.h for the LibTorch of the Python package torch. That contains a oneDNN,
// hides its functions but exports some of its templates, so a second oneDNN cannot share a process
// with it.
#include <ATen/Functions.h>
#include <ATen/core/dispatch/Dispatcher.h>
#include <torch/version.h>

#include <cmath>
#include <map>
#include <mutex>
#include <utility>
#include <vector>

#include "trainer/nn/kernels/kernels.h"
#include "trainer/nn/kernels/processor.h"
#include "trainer/nn/kernels/trial.h"

namespace frag::kernels {
namespace {

void activate(at::Tensor& x, Activation activation) {
  switch (activation) {
    case Activation::none:
      break;
    case Activation::relu:
      x.relu_();
      break;
    case Activation::relu6:
      x.clamp_(0, 6);
      break;
    case Activation::gelu:
      at::gelu_(x);
      break;
    case Activation::hard_swish:
      at::hardswish_(x);
      break;
  }
}

// torch's compiler has operators for packed weights. They have no functions in C++, and their
// arguments change between versions, so older versions do without.
#if defined(__x86_64__) && \
    (TORCH_VERSION_MAJOR > 2 || (TORCH_VERSION_MAJOR == 2 && TORCH_VERSION_MINOR >= 16))
constexpr bool kPacksWeights = true;
#else
constexpr bool kPacksWeights = false;
#endif

c10::IValue no_scalars() {
  return c10::impl::GenericList(c10::OptionalType::create(c10::NumberType::get()));
}

at::Tensor call_operator(const char* name, std::vector<c10::IValue> stack) {
  c10::Dispatcher::singleton().findSchemaOrThrow(name, "").callBoxed(&stack);
  return stack.front().toTensor();
}

}  // namespace

struct PackedConvolution::Impl {
  Convolution own;
  at::Tensor packed{};  // the weights, from the first call on
  std::once_flag packing{};
  std::map<std::vector<std::int64_t>, bool> right_in_bfloat16{};  // by the sizes of the input
  std::mutex trying{};                                            // guards it

  // [rows, in] -> [rows, out]
  at::Tensor multiply_bytes(const at::Tensor& rows) {
    std::call_once(packing, [&] {
      packed = call_operator("onednn::qlinear_prepack", {own.weight.flatten(1), {}});
    });
    const std::int64_t out = own.weight.size(0);
    return call_operator("onednn::qlinear_pointwise",
                         {rows, 1.0, 0, packed, at::ones(out), at::zeros(out, at::kLong), own.bias,
                          1.0, 0, at::kFloat, "none", no_scalars(), ""});
  }

  // Floats give the same sums, only slower. A transformer repeats its sizes, so each is tried once.
  at::Tensor checked_product(const at::Tensor& rows) {
    const auto in_floats = [&] {
      return at::linear(rows.to(at::kFloat), own.weight.flatten(1).to(at::kFloat), own.bias);
    };
    thread_local std::map<std::array<std::int64_t, 3>, bool> trusted;
    const auto [entry, is_new] =
        trusted.try_emplace({rows.size(0), rows.size(1), own.weight.size(0)}, false);
    if (is_new) entry->second = at::allclose(multiply_bytes(rows), in_floats(), 1e-5, 1);
    return entry->second ? multiply_bytes(rows) : in_floats();
  }

  // at::conv2d would choose its code by the size of the batch.
  at::Tensor convolve_in(at::ScalarType type, const at::Tensor& in) const {
    return at::mkldnn_convolution(in.to(type), own.weight.to(type), own.bias.to(type), own.padding,
                                  {own.stride, own.stride}, {1, 1}, own.groups);
  }

  at::Tensor checked_convolution(const at::Tensor& in) {
    std::unique_lock lock(trying);
    auto entry = right_in_bfloat16.find(in.sizes().vec());
    if (entry == right_in_bfloat16.end()) {
      const at::Tensor x = trial_numbers(in.sizes()).contiguous(at::MemoryFormat::ChannelsLast);
      const bool is_right = agree(convolve_in(at::kBFloat16, x), convolve_in(at::kFloat, x));
      entry = right_in_bfloat16.emplace(in.sizes().vec(), is_right).first;
    }
    lock.unlock();
    return convolve_in(entry->second ? at::kBFloat16 : at::kFloat, in).to(at::kBFloat16);
  }

  at::Tensor convolve(const at::Tensor& in) {
    if (in.scalar_type() != at::kFloat) return checked_convolution(in);
    if (!kPacksWeights) return convolve_in(at::kFloat, in);
    const std::vector<std::int64_t> padding(own.padding.begin(), own.padding.end());
    const std::vector<std::int64_t> stride(2, own.stride), dilation(2, 1);
    // If a later size needs another order, torch converts the weights in each call.
    std::call_once(packing, [&] {
      packed = call_operator("mkldnn::_reorder_convolution_weight",
                             {own.weight, padding, stride, dilation, own.groups, in.sizes()});
    });
    return call_operator(
        "mkldnn::_convolution_pointwise",
        {in, packed, own.bias, padding, stride, dilation, own.groups, "none", no_scalars(), {}});
  }
};

PackedConvolution::PackedConvolution(Convolution convolution, at::ScalarType type)
    : impl_(new Impl{std::move(convolution)}) {
  if (type == at::kChar) return;
  Convolution& own = impl_->own;
  own.weight = own.weight.to(type).contiguous(at::MemoryFormat::ChannelsLast);
  own.bias = own.bias.to(type);
}

PackedConvolution::~PackedConvolution() = default;

at::Tensor PackedConvolution::operator()(const at::Tensor& x, const at::Tensor& added) {
  const Convolution& own = impl_->own;
  TORCH_CHECK(added.defined() == own.adds);
  if (own.weight.scalar_type() == at::kChar) {
    const at::Tensor sums = impl_->checked_product(x.permute({0, 2, 3, 1}).flatten(0, 2));
    return sums.view({x.size(0), x.size(2), x.size(3), -1}).permute({0, 3, 1, 2});
  }
  at::Tensor out =
      impl_->convolve(x.to(own.weight.scalar_type()).contiguous(at::MemoryFormat::ChannelsLast));
  if (own.adds) out = out.to(added.scalar_type()).add_(added);
  activate(out, own.activation);
  return out.contiguous(at::MemoryFormat::ChannelsLast);
}

at::Tensor max_pool(const at::Tensor& x, std::int64_t kernel, std::int64_t stride,
                    std::int64_t padding) {
  return at::max_pool2d(x, kernel, stride, padding);
}

at::Tensor attention(const at::Tensor& x, std::int64_t heads) {
  const std::int64_t images = x.size(0), tokens = x.size(1);
  const at::Tensor all = x.view({images, tokens, 3, heads, -1}).permute({2, 0, 3, 1, 4});
#if TORCH_VERSION_MAJOR >= 2
  const at::Tensor mixed = at::scaled_dot_product_attention(all[0], all[1], all[2]);
#else
  const at::Tensor scores = all[0].matmul(all[1].transpose(2, 3)).div_(std::sqrt(all.size(4)));
  const at::Tensor mixed = scores.softmax(3).matmul(all[2]);
#endif
  return mixed.transpose(1, 2).reshape({images, tokens, -1});
}

Bfloat16 bfloat16_support() {
#ifdef __x86_64__
  if (__builtin_cpu_supports("avx512bf16")) return Bfloat16::in_hardware;
  if (__builtin_cpu_supports("avx512bw")) return Bfloat16::emulated;
#endif
  return Bfloat16::absent;
}

Int8 int8_support() {
#ifdef __x86_64__
  if (kPacksWeights && __builtin_cpu_supports("avx2")) {
    const bool lacks_vnni =
        __builtin_cpu_supports("avx512bw") && !__builtin_cpu_supports("avx512vnni");
    const bool has_amx = __builtin_cpu_supports("amx-int8");
    return lacks_vnni || has_amx ? Int8::possible : Int8::fastest;
  }
#endif
  return Int8::absent;
}

std::string describe_kernels() {
  return "those of the package torch";
}

}  // namespace frag::kernels
