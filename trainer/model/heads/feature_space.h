// SPDX-License-Identifier: Apache-2.0
//
// Items as points with a few hundred principal components. Clusters and heads on those take a
// moment, so a person need not wait for them. Immutable; equal thread counts give equal bits.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "trainer/model/heads/bags.h"

namespace frag::trainer {

struct Clusters {
  std::vector<std::uint32_t> of_items;  // numbers from 0; the largest cluster is the first
  std::vector<float> distances;         // of each item to the centre of its cluster, squared
};

class FeatureSpace {
 public:
  // From the standardised mean features of all scales. There is at least one item.
  FeatureSpace(std::span<const Bags> scales, std::size_t items);

  // At most `count`, by k-means.
  Clusters clusters(std::size_t count, std::uint64_t seed) const;

  // [items, classes], by ridge regression on those rows. Each class is among them.
  std::vector<float> scores(const Labels& labels, const ItemRows& rows) const;

 private:
  std::int64_t items_;
  std::vector<float> points_;  // [items, components]; all features would give the length 1
};

}  // namespace frag::trainer
