// SPDX-License-Identifier: Apache-2.0
#include "trainer/grid/local_training/kept_optimiser.h"

#include <algorithm>
#include <iterator>

#include "libfrag/weights/optimiser_tensors.h"

namespace frag::trainer {
namespace {

using rounds::kOptimiserPrefix;

// The name in a job's files of a tensor of Optimiser::state().
std::string kept_name(const std::string& name) {
  constexpr std::string_view kAverage = "average.";
  return name.starts_with(kAverage) ? rounds::kAveragePrefix + name.substr(kAverage.size())
                                    : kOptimiserPrefix + name;
}

// Calls use(tensor, its numbers, its kept name).
template <class Weights, class Use>
void each_tensor(Weights& weights, const Use& use) {
  for (std::size_t i = 0; i < weights.numbers.size(); ++i) {
    const rounds::TensorInfo& tensor = weights.layout.tensors[i];
    use(tensor, weights.numbers[i], kept_name(tensor.name));
  }
}

}  // namespace

KeptNumbers optimiser_of(const Training& training) {
  KeptNumbers kept;
  rounds::ModelWeights memory = training.optimiser_numbers();
  each_tensor(memory, [&](const auto&, auto& numbers, const std::string& name) {
    if (is_average(name)) return;
    kept[name] = numbers.integers.empty() ? std::move(numbers.floats) : as_floats(numbers);
  });
  return kept;
}

rounds::ModelWeights with_optimiser(rounds::ModelWeights weights, const Training& training,
                                    OptimizerState state) {
  rounds::ModelWeights memory = training.optimiser_numbers();
  each_tensor(memory, [&](rounds::TensorInfo tensor, auto& numbers, const std::string& name) {
    if (state != OptimizerState::mean && !is_average(name)) return;
    tensor.name = name;
    weights.layout.tensors.push_back(tensor);
    weights.numbers.push_back(std::move(numbers));
  });
  return weights;
}

void resume_optimiser(Training& training, const KeptNumbers& kept) {
  if (kept.empty()) return;
  const std::string what = "the optimizer's kept state";
  const bool only_averages =
      std::ranges::all_of(kept, [](const auto& one) { return is_average(one.first); });
  training.fill_optimiser([&](const rounds::TensorInfo& tensor) -> const std::vector<float>* {
    const std::string name = kept_name(tensor.name);
    if (only_averages && !is_average(name)) return nullptr;
    const auto found = kept.find(name);
    if (found == kept.end() || found->second.size() != tensor.elements())
      throw Error(Errc::bad_input, what + ": \"" + name + "\" does not fit the network");
    return &found->second;
  });
}

}  // namespace frag::trainer
