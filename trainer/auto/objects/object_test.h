// SPDX-License-Identifier: Apache-2.0
//
// Chooses the thresholds of a network of objects on held-out windows, and tests it on them.
#pragma once

#include <vector>

#include "trainer/auto/pixels/pixel_test.h"
#include "trainer/auto/pixels/windows.h"

namespace frag::trainer {

struct TestedObjects {
  ObjectThresholds thresholds;  // the best for all groups
  // Each group with the best for the others, so that no choice has seen it. It has no verdict yet.
  PixelTest test;
};

// The network is packed, and its card has the usual thresholds.
TestedObjects test_objects(Network& network, const LabelledImages& images,
                           const std::vector<Window>& windows);

}  // namespace frag::trainer
