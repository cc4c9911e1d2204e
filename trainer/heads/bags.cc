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

Examples Labels::examples(const Bags& bags, const ItemRows& rows, bool all_views) const {
  Examples some{.classes = classes, .width = bags.width(), .weights = balancing_weights(rows)};
  for (const std::uint32_t row : rows) {
    some.features.push_back(all_views ? bags.views(row) : bags.mean(row));
    some.targets.push_back(of_items[row]);
  }
  return some;
}

}  // namespace frag::trainer
