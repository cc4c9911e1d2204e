// SPDX-License-Identifier: Apache-2.0
//
// Runs oneDNN's primitives on LibTorch's tensors, and hides the differences between oneDNN 2 and
// 3. Private to this folder.
#pragma once

#include <ATen/Functions.h>
#include <ATen/TensorOperators.h>

#include <dnnl.hpp>
#include <unordered_map>

namespace frag::kernels {

inline const dnnl::engine& engine() {
  static const dnnl::engine processor(dnnl::engine::kind::cpu, 0);
  return processor;
}

inline dnnl::memory::data_type data_type(at::ScalarType type) {
  if (type == at::kChar) return dnnl::memory::data_type::s8;
  if (type == at::kByte) return dnnl::memory::data_type::u8;
  return type == at::kBFloat16 ? dnnl::memory::data_type::bf16 : dnnl::memory::data_type::f32;
}

// oneDNN's descriptor for a tensor's sizes, type and strides.
inline dnnl::memory::desc layout_of(const at::Tensor& tensor) {
  return {tensor.sizes().vec(), data_type(tensor.scalar_type()), tensor.strides().vec()};
}

// oneDNN's descriptor for feature maps [N, C, H, W] in channels-last order.
inline dnnl::memory::desc layout_of_maps(const dnnl::memory::dims& sizes, at::ScalarType type) {
  return {sizes, data_type(type), dnnl::memory::format_tag::nhwc};
}

// Wraps the tensor's data as oneDNN memory, without copying.
inline dnnl::memory memory_of(const at::Tensor& tensor, const dnnl::memory::desc& layout) {
  return {layout, engine(), tensor.data_ptr()};
}

inline void execute(const dnnl::primitive& primitive,
                    const std::unordered_map<int, dnnl::memory>& arguments) {
  dnnl::stream stream(engine());
  primitive.execute(stream, arguments);
  stream.wait();
}

constexpr auto kInference = dnnl::prop_kind::forward_inference;

// The primitive descriptor of an operation: the layouts and the kernel that oneDNN chooses for it.
template <typename Primitive, typename... Arguments>
auto choose_code(const dnnl::primitive_attr& attributes, const Arguments&... arguments) {
  using Choice = typename Primitive::primitive_desc;
#if DNNL_VERSION_MAJOR < 3
  return Choice(typename Primitive::desc(arguments...), attributes, engine());
#else
  return Choice(engine(), arguments..., attributes);
#endif
}

inline dnnl::memory::dims sizes_of(const dnnl::memory::desc& layout) {
#if DNNL_VERSION_MAJOR < 3
  return layout.dims();
#else
  return layout.get_dims();
#endif
}

inline void append_function(dnnl::post_ops& steps, dnnl::algorithm function, float alpha = 0,
                            float beta = 0) {
#if DNNL_VERSION_MAJOR < 3
  steps.append_eltwise(1, function, alpha, beta);
#else
  steps.append_eltwise(function, alpha, beta);
#endif
}

// Attributes that make a primitive multiply its result by `factor`.
inline dnnl::primitive_attr scaled_by(float factor) {
  dnnl::primitive_attr attributes;
  if (factor == 1) return attributes;
#if DNNL_VERSION_MAJOR < 3
  attributes.set_output_scales(0, {factor});
#else
  dnnl::post_ops steps;
  append_function(steps, dnnl::algorithm::eltwise_linear, factor);
  attributes.set_post_ops(steps);
#endif
  return attributes;
}

inline dnnl::softmax_forward softmax_along(const dnnl::memory::desc& layout, int axis) {
#if DNNL_VERSION_MAJOR < 3
  return choose_code<dnnl::softmax_forward>({}, kInference, layout, axis);
#else
  return choose_code<dnnl::softmax_forward>({}, kInference, dnnl::algorithm::softmax_accurate,
                                            layout, layout, axis);
#endif
}

inline dnnl::pooling_forward max_pooling(const dnnl::memory::desc& from,
                                         const dnnl::memory::desc& to,
                                         const dnnl::memory::dims& strides,
                                         const dnnl::memory::dims& kernel,
                                         const dnnl::memory::dims& padding) {
  constexpr auto kMaximum = dnnl::algorithm::pooling_max;
#if DNNL_VERSION_MAJOR < 3
  return choose_code<dnnl::pooling_forward>({}, kInference, kMaximum, from, to, strides, kernel,
                                            padding, padding);
#else
  const dnnl::memory::dims dilation(kernel.size(), 0);
  return choose_code<dnnl::pooling_forward>({}, kInference, kMaximum, from, to, strides, kernel,
                                            dilation, padding, padding);
#endif
}

}  // namespace frag::kernels
