// SPDX-License-Identifier: Apache-2.0
//
// Reduces the features of items to a few hundred principal components, so that clustering and
// fitting are fast enough for interactive use. Immutable; equal thread counts give equal bits.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "trainer/model/heads/bags.h"

namespace frag::trainer {

struct Clusters {
  std::vector<std::uint32_t> of_items;  // each item's cluster, from 0; the largest cluster is 0
  std::vector<float> distances;         // of each item to the centre of its cluster, squared
};

class FeatureSpace {
 public:
  // Reduces the standardised mean features of all scales. `items` is at least 1.
  FeatureSpace(std::span<const Bags> scales, std::size_t items);

  // Groups the items into at most `count` clusters, by k-means.
  Clusters clusters(std::size_t count, std::uint64_t seed) const;

  // Fits ridge regression to `rows`, which include every class, and returns [all items, classes].
  std::vector<float> scores(const Labels& labels, const ItemRows& rows) const;

 private:
  std::int64_t items_;
  std::vector<float> points_;  // [items, components]; before the reduction, the RMS length is 1
};

}  // namespace frag::trainer
