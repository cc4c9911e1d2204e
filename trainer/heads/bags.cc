// SPDX-License-Identifier: Apache-2.0
#include "trainer/heads/bags.h"

#include <map>

namespace frag::trainer {

std::vector<float> Labels::balancing_weights(const ItemRows& rows) const {
  std::map<std::uint32_t, std::size_t> counts;
  for (const std::uint32_t row : rows) ++counts[of_items[row]];
  std::vector<float> weights;
  weights.reserve(rows.size());
  for (const std::uint32_t row : rows) {
    weights.push_back(static_cast<float>(rows.size()) /
                      static_cast<float>(counts.size() * counts[of_items[row]]));
  }
  return weights;
}

}  // namespace frag::trainer
