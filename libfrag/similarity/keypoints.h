// SPDX-License-Identifier: Apache-2.0
//
// Points of an image that can be recognised at any rotation and size: SIFT (D. G. Lowe, 2004).
//
// OpenCV computes them with floating-point numbers, so they may differ between processors. Pure
// functions; thread-safe.
#pragma once

#include <complex>
#include <cstdint>
#include <vector>

#include "libfrag/image/image.h"

namespace frag {

struct Keypoint {
  std::complex<double> at;         // from the centre of the image, in its longer edges; y goes down
  std::complex<double> direction;  // as long as the keypoint is large
};

struct Keypoints {
  static constexpr int kNumbers = 128, kMost = 150;

  std::vector<Keypoint> points;
  std::vector<std::uint8_t> descriptors;  // kNumbers for each point
  double width = 1, height = 1;           // of the image, in its longer edges
};

// The kMost strongest keypoints; fewer if the image has little detail. Takes about 10 ms.
Keypoints keypoints_of(const Image& image);

// The keypoints of the image that is mirrored left-right.
Keypoints mirror(const Keypoints& keypoints);

}  // namespace frag
