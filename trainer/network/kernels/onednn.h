// SPDX-License-Identifier: Apache-2.0
//
// Runs oneDNN's primitives on LibTorch's tensors. Private to this folder.
#pragma once

#include <ATen/Functions.h>
#include <ATen/TensorOperators.h>
#include <c10/util/accumulate.h>

#include <dnnl.hpp>
#include <unordered_map>

namespace frag::kernels {

inline const dnnl::engine& engine() {
  static const dnnl::engine processor(dnnl::engine::kind::cpu, 0);
  return processor;
}

inline dnnl::memory::data_type data_type(at::ScalarType type) {
  return type == at::kBFloat16 ? dnnl::memory::data_type::bf16 : dnnl::memory::data_type::f32;
}

// The tensor with its own strides.
inline dnnl::memory::desc layout_of(const at::Tensor& tensor) {
  return {tensor.sizes().vec(), data_type(tensor.scalar_type()), tensor.strides().vec()};
}

// [N, C, H, W] in channels-last order.
inline dnnl::memory::desc layout_of_maps(const dnnl::memory::dims& sizes, at::ScalarType type) {
  return {sizes, data_type(type), dnnl::memory::format_tag::nhwc};
}

// Shares the tensor's numbers.
inline dnnl::memory memory_of(const at::Tensor& tensor, const dnnl::memory::desc& layout) {
  return {layout, engine(), tensor.data_ptr()};
}

inline void execute(const dnnl::primitive& primitive,
                    const std::unordered_map<int, dnnl::memory>& arguments) {
  dnnl::stream stream(engine());
  primitive.execute(stream, arguments);
  stream.wait();
}

// Some kernels for bfloat16 are wrong for some sizes, such as 2.6's convolution of five places. So
// each is first compared with 32 bits, on these numbers.
inline at::Tensor trial_numbers(at::IntArrayRef sizes) {
  const at::Tensor places = at::arange(c10::multiply_integers(sizes), at::kLong);
  return ((places * places + places).remainder(1021) - 510).div(256).to(at::kBFloat16).view(sizes);
}

inline bool agree(const at::Tensor& rounded, const at::Tensor& exact) {
  constexpr float kTolerance = 0.03F;  // of the largest number
  return (rounded - exact).abs().max().item<float>() <=
         kTolerance * exact.abs().max().item<float>();
}

}  // namespace frag::kernels
