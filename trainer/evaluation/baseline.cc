// SPDX-License-Identifier: Apache-2.0
#include "trainer/evaluation/baseline.h"

namespace frag::trainer {

std::vector<std::uint32_t> predict_baseline(const FragmentSet& train, const FragmentSet& test) {
  const auto width = static_cast<std::size_t>(2 * test.shape().channels);
  return nearest_neighbours(train.moments(), train.labels(), test.moments(), width);
}

}  // namespace frag::trainer
