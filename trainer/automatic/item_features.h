// SPDX-License-Identifier: Apache-2.0
//
// Computes the features of all items.
#pragma once

#include <vector>

#include "libfrag/dataset/source_store.h"
#include "trainer/automatic/items.h"
#include "trainer/heads/bags.h"
#include "trainer/transfer/embedding/feature_keeper.h"

namespace frag::trainer {

struct ItemFeatures {
  std::vector<Bags> scales;
  std::vector<FragmentSet> samples;  // per scale: views of some items of each class
  std::vector<float> moments;        // as in Trial
};

// `network` is that of `keeper`. Items of Unit::fragment have one scale, which is themselves.
// Shows progress. Errors as read_source() and FeatureKeeper.
ItemFeatures embed_items(const SourceStore& store, const Items& items,
                         const std::vector<ViewScale>& scales, const Network& network,
                         FeatureKeeper& keeper);

}  // namespace frag::trainer
