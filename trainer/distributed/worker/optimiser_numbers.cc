// SPDX-License-Identifier: Apache-2.0
#include "trainer/distributed/worker/optimiser_numbers.h"

#include "libfrag/weights/optimiser_tensors.h"

namespace frag::trainer {

bool is_average(const std::string& name) {
  return name.starts_with(rounds::kAveragePrefix);
}

std::vector<float> as_floats(const rounds::TensorNumbers& numbers) {
  if (numbers.integers.empty()) return numbers.floats;
  return {numbers.integers.begin(), numbers.integers.end()};
}

KeptNumbers take_optimiser(KeptNumbers& kept) {
  KeptNumbers taken;
  for (auto next = kept.begin(); next != kept.end();) {
    const auto one = next++;
    if (one->first.starts_with(rounds::kOptimiserPrefix)) taken.insert(kept.extract(one));
  }
  return taken;
}

KeptNumbers own_part(KeptNumbers memory) {
  std::erase_if(memory, [](const auto& one) { return is_average(one.first); });
  return memory;
}

KeptNumbers optimiser_in(const rounds::ModelWeights& weights) {
  KeptNumbers kept;
  for (std::size_t i = 0; i < weights.numbers.size(); ++i) {
    const std::string& name = weights.layout.tensors[i].name;
    if (rounds::is_of_optimiser(name)) kept[name] = as_floats(weights.numbers[i]);
  }
  return kept;
}

bool sends_optimiser(const TrainSpec& local) {
  return local.state == OptimizerState::mean || local.ema > 0;
}

}  // namespace frag::trainer
