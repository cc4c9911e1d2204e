// SPDX-License-Identifier: Apache-2.0
#include "trainer/jobs/worker/class_shares.h"

#include "trainer/network/network.h"

namespace frag::trainer {

void weigh_classes(rounds::ModelWeights& change, const ModelCard& card,
                   const std::vector<std::uint32_t>& labels) {
  const std::size_t classes = card.classes.size();
  std::vector<std::size_t> counts(classes);
  for (const std::uint32_t label : labels) ++counts[label];
  for (const std::string& name : head_tensors(card)) {
    std::vector<float>& rows = change.of(*change.layout.find(name)).floats;
    const std::size_t width = rows.size() / classes;
    for (std::size_t i = 0; i < rows.size(); ++i)
      rows[i] *=
          static_cast<float>(counts[i / width] * classes) / static_cast<float>(labels.size());
  }
}

}  // namespace frag::trainer
