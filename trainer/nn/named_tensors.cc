// SPDX-License-Identifier: Apache-2.0
#include "trainer/nn/named_tensors.h"

#include <ATen/Functions.h>
#include <c10/core/GradMode.h>

#include <set>

#include "libfrag/weights/optimiser_tensors.h"
#include "trainer/nn/kernels/simd/filter_order.h"

namespace frag::trainer {

using rounds::DType;
using rounds::ModelWeights;
using rounds::TensorInfo;
using rounds::TensorKind;
using rounds::TensorNumbers;

namespace {

// A view in row-major order. `numbers` must outlive it and match the shape.
at::Tensor view_of(TensorNumbers& numbers, const TensorInfo& info) {
  if (info.dtype == DType::i64)
    return at::from_blob(numbers.integers.data(), info.shape, at::kLong);
  return at::from_blob(numbers.floats.data(), info.shape, at::kFloat);
}

// LibTorch copies such a tensor from or into row-major order number by number.
bool has_channels_last(const at::Tensor& tensor) {
  return tensor.is_cpu() && tensor.scalar_type() == at::kFloat && tensor.dim() == 4 &&
         !tensor.is_contiguous() && tensor.is_contiguous(at::MemoryFormat::ChannelsLast);
}

std::size_t channels_in(const TensorInfo& info) {
  return static_cast<std::size_t>(info.shape[1]);
}
std::size_t taps_in(const TensorInfo& info) {
  return static_cast<std::size_t>(info.shape[2] * info.shape[3]);
}

std::size_t expect_tensor(const rounds::TensorLayout& layout, const TensorInfo& wanted,
                          const std::string& what) {
  const TensorInfo* found = layout.find(wanted.name);
  if (found == nullptr)
    throw Error(Errc::bad_input, what + ": tensor \"" + wanted.name + "\" is missing");
  if (found->dtype != wanted.dtype) {
    throw Error(Errc::bad_input, what + ": tensor \"" + wanted.name + "\" has type " +
                                     rounds::name_of(found->dtype) + ", but the model needs " +
                                     rounds::name_of(wanted.dtype));
  }
  if (found->shape != wanted.shape) {
    throw Error(Errc::bad_input, what + ": tensor \"" + wanted.name + "\" has shape " +
                                     rounds::shape_text(found->shape) + ", but the model needs " +
                                     rounds::shape_text(wanted.shape));
  }
  return static_cast<std::size_t>(found - layout.tensors.data());
}

}  // namespace

NamedTensor named_tensor(const std::string& name, const at::Tensor& tensor, TensorKind kind) {
  const DType dtype = kind == TensorKind::counter ? DType::i64 : DType::f32;
  return {{.name = name, .dtype = dtype, .kind = kind, .shape = tensor.sizes().vec()}, tensor};
}

TensorNumbers numbers_of_tensor(const NamedTensor& named) {
  const c10::NoGradGuard no_grad;
  TensorNumbers numbers;
  const std::uint64_t count = named.info.elements();
  if (has_channels_last(named.tensor)) {
    numbers.floats = vectors::with_taps_last({named.tensor.data_ptr<float>(), count},
                                             channels_in(named.info), taps_in(named.info));
    return numbers;
  }
  if (named.info.dtype == DType::i64) {
    numbers.integers.resize(count);
  } else {
    numbers.floats.resize(count);
  }
  if (count > 0) view_of(numbers, named.info).copy_(named.tensor);
  return numbers;
}

ModelWeights numbers_of(const std::vector<NamedTensor>& tensors, const Json& card) {
  ModelWeights weights;
  weights.layout.card = card;
  for (const NamedTensor& named : tensors) {
    weights.layout.tensors.push_back(named.info);
    weights.numbers.push_back(numbers_of_tensor(named));
  }
  return weights;
}

// LibTorch has no views of constant numbers; those here are only read.
void load_floats(const NamedTensor& named, std::span<const float> floats) {
  const c10::NoGradGuard no_grad;
  const auto& [info, tensor] = named;
  if (has_channels_last(tensor)) {
    vectors::copy_with_channels_last(floats, channels_in(info), taps_in(info),
                                     tensor.data_ptr<float>());
  } else if (info.elements() > 0) {
    tensor.copy_(at::from_blob(const_cast<float*>(floats.data()), info.shape, at::kFloat));
  }
}

void load_tensor(const NamedTensor& named, const TensorNumbers& numbers) {
  if (named.info.dtype != DType::i64) return load_floats(named, numbers.floats);
  const c10::NoGradGuard no_grad;
  if (named.info.elements() > 0)
    named.tensor.copy_(view_of(const_cast<TensorNumbers&>(numbers), named.info));
}

void load_tensors(const std::vector<NamedTensor>& tensors, const ModelWeights& weights,
                  const std::string& what) {
  std::set<std::string> names;
  for (const NamedTensor& named : tensors) {
    load_tensor(named, weights.numbers.at(expect_tensor(weights.layout, named.info, what)));
    names.insert(named.info.name);
  }
  for (const TensorInfo& info : weights.layout.tensors) {
    if (!names.contains(info.name) && !rounds::is_of_optimiser(info.name)) {
      throw Error(Errc::bad_input, what + ": the model has no tensor \"" + info.name + "\"");
    }
  }
}

}  // namespace frag::trainer
