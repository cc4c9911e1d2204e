// SPDX-License-Identifier: Apache-2.0
//
// What the layers before a network's last one compute from fragments. Kept on disk, because they
// take nearly all of the time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "libfrag/fetching/access.h"
#include "trainer/network/network.h"
#include "trainer/transfer/probing/linear_head.h"

namespace frag::trainer {

// The features of these fragments. The network must have some (Network::feature_count).
LabelledFeatures features_of(Network& network, const FragmentSet& set);

struct Features {
  LabelledFeatures set;
  std::optional<TextureDistribution> textures;  // of the fragments
};

// The features of the fragments that `sample` draws. `weights` is a digest of the network's weights
// without the last layer. Errors as read_fragments.
Features features_of(Network& network, const std::string& weights, Access& access,
                     const SampleSpec& sample);

}  // namespace frag::trainer
