// SPDX-License-Identifier: Apache-2.0
//
// Tests a network of pixels on held-out images, against the classifier from before it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "trainer/auto/pixels/pixel_learning.h"

namespace frag::trainer {

struct NetworkContest {
  // Each group has the maps of the model that the other held-out groups favour, so that no choice
  // has seen it. It has no verdict yet.
  PixelTest test;
  double share = 1;  // of the held-out windows that were tested
  // On the windows that both were tested on; absent if there are none.
  struct MeanIous {
    double network = 0, classifier = 0;
  };
  std::optional<MeanIous> ious{};
  std::vector<std::string> with_classifier{};  // the images of `test` that have its maps

  bool classifier_stays() const;
};

// `held` are the labelled windows of the held-out images, and the network is packed.
NetworkContest test_network(Network& network, const LabelledImages& images,
                            const std::vector<Window>& held, const PixelsLearned& before);

// Describes some of these windows by the network's first stages.
std::optional<PixelFamiliarity> familiarity_of(Network& network, const LabelledImages& images,
                                               std::vector<Window> windows, std::uint64_t seed);

}  // namespace frag::trainer
