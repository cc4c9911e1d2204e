// SPDX-License-Identifier: Apache-2.0
//
// Chooses the thresholds of a network of objects on held-out windows, and tests it on them.
#pragma once

#include <vector>

#include "trainer/auto/pixels/network/mapped_windows.h"
#include "trainer/auto/pixels/pixel_test.h"

namespace frag::trainer {

struct TestedObjects {
  ObjectThresholds thresholds;  // the best for all groups
  // Each group with the best for the others, so that no choice has seen it. It has no verdict yet.
  PixelTest test;
};

// There is at least one fold, and the cards of their networks have the usual thresholds.
TestedObjects test_objects(std::vector<HeldOutFold> folds, const LabelledImages& images);

}  // namespace frag::trainer
