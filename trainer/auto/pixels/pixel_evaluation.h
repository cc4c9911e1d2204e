// SPDX-License-Identifier: Apache-2.0
//
// Tests a classifier of pixels on images with masks or outlines, or on a dataset with masks.
#pragma once

#include <string>
#include <vector>

#include "trainer/auto/pixels/pixel_test.h"
#include "trainer/model/predict/measuring.h"

namespace frag::trainer {

struct PixelEvaluation {
  PixelTest test;
  std::vector<SkippedImage> skipped;
};

// Tests `classifier` on the labelled images or dataset in `places`, prepared as in training. `keys`
// may name other labels; by default, masks are found as `auto` finds them, and mask values and the
// pattern of annotations are those of the training. If there are splits, only `asked.split` is
// tested. Throws as prepare_data() does, and Errc::usage for options that suit only other models.
PixelEvaluation evaluate_pixels(PixelClassifier& classifier, const std::vector<std::string>& places,
                                const std::vector<KeyText>& keys, const EvaluationRequest& asked);

}  // namespace frag::trainer
