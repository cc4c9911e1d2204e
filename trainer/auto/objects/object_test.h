// SPDX-License-Identifier: Apache-2.0
//
// Chooses the thresholds of a network of objects on held-out windows, and tests it on them.
#pragma once

#include <vector>

#include "trainer/auto/pixels/network/mapped_windows.h"
#include "trainer/auto/pixels/pixel_test.h"

namespace frag::trainer {

struct TestedObjects {
  ObjectThresholds thresholds;  // the best on all held-out groups together
  // Each group is tested with the thresholds that the other groups favour. It has no verdict yet.
  PixelTest test;
};

// Chooses thresholds on the held-out windows of `folds`, and matches the found objects with the
// labels. `folds` must not be empty, and its networks must have the default thresholds.
TestedObjects test_objects(std::vector<HeldOutFold> folds, const LabelledImages& images);

}  // namespace frag::trainer
