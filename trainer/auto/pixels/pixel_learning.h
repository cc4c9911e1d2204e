// SPDX-License-Identifier: Apache-2.0
//
// From labelled images to a classifier of pixels, and its maps of held-out images.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "trainer/auto/pixels/labelled_images.h"
#include "trainer/auto/pixels/pixel_test.h"
#include "trainer/auto/pixels/windows.h"
#include "trainer/encoders/embedding/encoder.h"

namespace frag::trainer {

struct PixelTask {
  const LabelledImages& images;
  const Encoder* encoder;  // null: filters alone
  bool may_round;          // the encoder may compute in 8 bits
  double seconds;          // of two cores
  std::uint64_t seed;
};

struct PixelsLearned {
  PixelClassifier classifier;  // fitted to all images
  PixelTest test;
  std::vector<Window> windows;              // that it has learned from, and was tested on
  double seconds = 0;                       // that were planned for it
  std::optional<double> worth_of_levels{};  // as in PixelContest, if images could be held out
};

// Tells what it would learn from and choose among, and learns nothing. Returns its seconds.
double plan_pixels(const PixelTask& task);

// Errc::bad_input unless two classes have pixels.
PixelsLearned learn_pixels(const PixelTask& task);

}  // namespace frag::trainer
