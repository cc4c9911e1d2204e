// SPDX-License-Identifier: Apache-2.0
//
// What the layers before a network's last one compute from fragments. Kept on disk, because they
// take nearly all of the time.
#pragma once

#include <cstdint>
#include <string>

#include "trainer/network/network.h"
#include "trainer/transfer/probing/linear_head.h"

namespace frag::trainer {

// The features of these fragments. The network must have some (Network::feature_count).
LabelledFeatures features_of(Network& network, const FragmentSet& set);

// The same from the cache, if it has them. `weights` is a digest of the network's weights without
// the last layer.
LabelledFeatures cached_features_of(Network& network, const std::string& weights,
                                    const FragmentSet& set);

}  // namespace frag::trainer
