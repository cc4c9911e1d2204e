// SPDX-License-Identifier: Apache-2.0
//
// Trains a pixel classifier on labelled images, and cross-validates its maps.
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
  double seconds;          // the time budget on two cores
  std::uint64_t seed;
};

struct PixelsLearned {
  PixelClassifier classifier;  // fitted to all images
  PixelTest test;
  std::vector<Window> windows;              // used for its training and cross-validation
  double seconds = 0;                       // the estimated time of its training
  std::optional<double> worth_of_levels{};  // PixelContest::worth_of_levels(); absent if untested
};

// For a dry run: logs the data and the candidates, and returns the estimated seconds of training.
double plan_pixels(const PixelTask& task);

// Chooses, trains and tests a classifier. Throws Errc::bad_input unless two classes have pixels.
PixelsLearned learn_pixels(const PixelTask& task);

}  // namespace frag::trainer
