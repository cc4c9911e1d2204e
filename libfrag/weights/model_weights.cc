// SPDX-License-Identifier: Apache-2.0
#include "libfrag/weights/model_weights.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <map>

#include "libfrag/base/error.h"

namespace frag::rounds {
namespace {

template <class Number>
std::vector<Number> numbers_of(std::string_view bytes) {
  // Through a block that stays in the cache: a vector of the full size would first be zeroed.
  std::array<Number, 4096> block;
  std::vector<Number> numbers;
  numbers.reserve(bytes.size() / sizeof(Number));
  for (; !bytes.empty(); bytes.remove_prefix(std::min(bytes.size(), sizeof block))) {
    const std::size_t count = std::min(bytes.size(), sizeof block) / sizeof(Number);
    std::memcpy(block.data(), bytes.data(), count * sizeof(Number));
    numbers.insert(numbers.end(), block.data(), block.data() + count);
  }
  return numbers;
}

std::size_t position_of(const TensorLayout& layout, const TensorInfo& wanted) {
  const TensorInfo* found = layout.find(wanted.name);
  if (found == nullptr || found->shape != wanted.shape || found->dtype != wanted.dtype) {
    throw Error(Errc::bad_input,
                tensor_named(wanted.name) + " is missing, or its shape or type differs");
  }
  return static_cast<std::size_t>(found - layout.tensors.data());
}

}  // namespace

const TensorNumbers& ModelWeights::of(const TensorInfo& tensor) const {
  return numbers.at(position_of(layout, tensor));
}

TensorNumbers& ModelWeights::of(const TensorInfo& tensor) {
  return numbers.at(position_of(layout, tensor));
}

ModelWeights read_weights(const WeightsFile& file) {
  ModelWeights weights{.layout = file.layout, .numbers = {}};
  for (const TensorInfo& tensor : file.layout.tensors) {
    TensorNumbers& numbers = weights.numbers.emplace_back();
    if (tensor.dtype == DType::f32) numbers.floats = numbers_of<float>(tensor_bytes(file, tensor));
    if (tensor.dtype == DType::i64)
      numbers.integers = numbers_of<std::int64_t>(tensor_bytes(file, tensor));
  }
  return weights;
}

std::string write_weights(const ModelWeights& weights) {
  std::map<std::string_view, std::string_view> bytes;
  for (std::size_t i = 0; i < weights.numbers.size(); ++i) {
    bytes[weights.layout.tensors[i].name] = bytes_of(weights.numbers[i]);
  }
  return write_tensors(weights.layout.tensors, bytes, weights.layout.card);
}

std::string_view bytes_of(const TensorNumbers& numbers) {
  return numbers.integers.empty() ? bytes_of(numbers.floats) : bytes_of(numbers.integers);
}

std::vector<TensorInfo> parameters_of(const TensorLayout& base) {
  std::vector<TensorInfo> tensors;
  std::copy_if(base.tensors.begin(), base.tensors.end(), std::back_inserter(tensors),
               [](const TensorInfo& tensor) { return tensor.kind == TensorKind::parameter; });
  return tensors;
}

std::vector<TensorInfo> sparse_parameters_of(const TensorLayout& base) {
  std::vector<TensorInfo> tensors;
  std::copy_if(base.tensors.begin(), base.tensors.end(), std::back_inserter(tensors),
               travels_sparsely);
  return tensors;
}

std::vector<float> floats_of(const ModelWeights& weights, const std::vector<TensorInfo>& tensors) {
  std::vector<float> all;
  for (const TensorInfo& tensor : tensors) {
    const std::vector<float>& floats = weights.of(tensor).floats;
    all.insert(all.end(), floats.begin(), floats.end());
  }
  return all;
}

ModelWeights with_floats(ModelWeights weights, const std::vector<TensorInfo>& tensors,
                         std::span<const float> floats) {
  for (const TensorInfo& tensor : tensors) {
    std::vector<float>& place = weights.of(tensor).floats;
    if (place.size() > floats.size())
      throw Error(Errc::internal, "fewer numbers than the tensors hold");
    std::copy_n(floats.begin(), place.size(), place.begin());
    floats = floats.subspan(place.size());
  }
  if (!floats.empty()) throw Error(Errc::internal, "more numbers than the tensors hold");
  return weights;
}

ModelWeights change_from(const ModelWeights& start, ModelWeights now) {
  for (std::size_t i = 0; i < now.numbers.size(); ++i) {
    const TensorInfo& tensor = now.layout.tensors[i];
    if (tensor.kind != TensorKind::parameter) continue;
    const std::vector<float>& before = start.of(tensor).floats;
    std::vector<float>& floats = now.numbers[i].floats;
    for (std::size_t e = 0; e < floats.size(); ++e) floats[e] = before[e] - floats[e];
  }
  return now;
}

}  // namespace frag::rounds
