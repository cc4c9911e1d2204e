// SPDX-License-Identifier: Apache-2.0
#include "libfrag/weights/adapters.h"

#include <set>
#include <utility>

#include "libfrag/base/error.h"

namespace frag::rounds {
namespace {

bool is_float_matrix(const TensorInfo* tensor) {
  return tensor != nullptr && tensor->dtype == DType::f32 && tensor->shape.size() == 2 &&
         tensor->elements() > 0;
}

void add_product(std::vector<float>& weight, const std::vector<float>& up,
                 const std::vector<float>& down, std::size_t rank) {
  const std::size_t inputs = down.size() / rank;
  for (std::size_t i = 0; i < up.size(); ++i) {
    float* const row = &weight[i / rank * inputs];
    const float* const direction = &down[i % rank * inputs];
    const float factor = up[i];
    for (std::size_t k = 0; k < inputs; ++k) row[k] += factor * direction[k];
  }
}

}  // namespace

Adapters adapters_in(const TensorLayout& layout) {
  const std::string ending = std::string(".") + kAdapterDown;
  Adapters adapters;
  for (const TensorInfo& down : layout.tensors) {
    if (!down.name.ends_with(ending) || down.kind != TensorKind::parameter) continue;
    const std::string layer = down.name.substr(0, down.name.size() - ending.size());
    const TensorInfo *up = layout.find(layer + "." + kAdapterUp),
                     *weight = layout.find(layer + ".weight");
    if (!is_float_matrix(&down) || !is_float_matrix(up) || !is_float_matrix(weight) ||
        up->shape[1] != down.shape[0] || weight->shape != std::vector{up->shape[0], down.shape[1]})
      throw Error(Errc::bad_input, tensor_named(down.name) + " is no adapter of its layer");
    adapters[layer] = down.shape[0];
  }
  return adapters;
}

ModelWeights with_merged_adapters(ModelWeights weights) {
  const auto floats = [&](const std::string& name) -> std::vector<float>& {
    return weights.of(*weights.layout.find(name)).floats;
  };
  std::set<std::string> merged;
  for (const auto& [layer, rank] : adapters_in(weights.layout)) {
    const std::string up = layer + "." + kAdapterUp, down = layer + "." + kAdapterDown;
    add_product(floats(layer + ".weight"), floats(up), floats(down),
                static_cast<std::size_t>(rank));
    merged.insert({up, down});
  }
  ModelWeights plain;
  plain.layout.card = std::move(weights.layout.card);
  for (std::size_t i = 0; i < weights.numbers.size(); ++i) {
    TensorInfo& tensor = weights.layout.tensors[i];
    if (merged.contains(tensor.name)) continue;
    if (tensor.kind == TensorKind::fixed) tensor.kind = TensorKind::parameter;
    plain.layout.tensors.push_back(std::move(tensor));
    plain.numbers.push_back(std::move(weights.numbers[i]));
  }
  return plain;
}

}  // namespace frag::rounds
