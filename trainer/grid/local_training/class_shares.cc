// SPDX-License-Identifier: Apache-2.0
#include "trainer/grid/local_training/class_shares.h"

#include <numeric>
#include "libfrag/weights/optimiser_tensors.h"
#include "trainer/nn/network.h"

namespace frag::trainer {

void weigh_classes(rounds::ModelWeights& change, const rounds::ModelWeights& start,
                   const ModelCard& card, const std::vector<std::uint64_t>& counts) {
  const std::size_t classes = card.classes.size();
  const std::uint64_t all = std::reduce(counts.begin(), counts.end());
  for (const std::string& name : head_tensors(card)) {
    std::vector<float>& rows = change.of(*change.layout.find(name)).floats;
    const std::size_t width = rows.size() / classes;
    const auto factor = [&](std::size_t i) {
      return static_cast<float>(counts[i / width] * classes) / static_cast<float>(all);
    };
    for (std::size_t i = 0; i < rows.size(); ++i) rows[i] *= factor(i);
    const rounds::TensorInfo* average = change.layout.find(rounds::kAveragePrefix + name);
    if (average == nullptr) continue;
    const std::vector<float>& before = start.of(*average).floats;
    std::vector<float>& now = change.of(*average).floats;
    for (std::size_t i = 0; i < now.size(); ++i)
      now[i] = before[i] + factor(i) * (now[i] - before[i]);
  }
}

}  // namespace frag::trainer
