// SPDX-License-Identifier: Apache-2.0
#include "libfrag/weights/optimiser_tensors.h"

#include <algorithm>
#include <utility>

#include "libfrag/weights/adapters.h"

namespace frag::rounds {

bool is_of_optimiser(std::string_view name) {
  return name.starts_with(kOptimiserPrefix) || name.starts_with(kAveragePrefix);
}

bool has_averages(const TensorLayout& version) {
  return std::ranges::any_of(version.tensors, [](const TensorInfo& tensor) {
    return tensor.name.starts_with(kAveragePrefix);
  });
}

ModelWeights trained_network(ModelWeights version) {
  ModelWeights network;
  network.layout.card = version.layout.card;
  for (const TensorInfo& tensor : version.layout.tensors) {
    if (is_of_optimiser(tensor.name)) continue;
    TensorInfo wanted = tensor;
    if (version.layout.find(kAveragePrefix + tensor.name) != nullptr)
      wanted.name.insert(0, kAveragePrefix);
    network.layout.tensors.push_back(tensor);
    network.numbers.push_back(std::move(version.of(wanted)));
  }
  return with_merged_adapters(std::move(network));
}

}  // namespace frag::rounds
