// SPDX-License-Identifier: Apache-2.0
//
// kernels.h and processor.h for the LibTorch of the Python package torch. That contains a oneDNN,
// hides its functions but exports some of its templates, so a second oneDNN cannot share a process
// with it.
#include <ATen/Functions.h>
#include <torch/version.h>

#include <cmath>
#include <utility>

#include "trainer/network/kernels/kernels.h"
#include "trainer/network/kernels/processor.h"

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

}  // namespace

struct PackedConvolution::Impl {
  Convolution convolution;
};

PackedConvolution::PackedConvolution(Convolution convolution, at::ScalarType type)
    : impl_(new Impl{std::move(convolution)}) {
  Convolution& own = impl_->convolution;
  own.weight = own.weight.to(type).contiguous(at::MemoryFormat::ChannelsLast);
  own.bias = own.bias.to(type);
}

PackedConvolution::~PackedConvolution() = default;

// at::conv2d would choose its code by the size of the batch.
at::Tensor PackedConvolution::operator()(const at::Tensor& x, const at::Tensor& added) {
  const Convolution& own = impl_->convolution;
  TORCH_CHECK(added.defined() == own.adds);
  const at::Tensor in = x.to(own.weight.scalar_type()).contiguous(at::MemoryFormat::ChannelsLast);
  at::Tensor out = at::mkldnn_convolution(in, own.weight, own.bias, own.padding,
                                          {own.stride, own.stride}, {1, 1}, own.groups);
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

std::string describe_kernels() {
  return "those of the package torch";
}

}  // namespace frag::kernels
