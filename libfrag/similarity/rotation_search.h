// SPDX-License-Identifier: Apache-2.0
//
// Finds the images of a set that show the same view at any rotation, at 0.4 to 2.5 times the size,
// and also mirrored. view_search.h is faster and finds more, but only turns by 90 degrees.
#pragma once

#include <complex>
#include <cstdint>
#include <functional>
#include <vector>

#include "libfrag/base/progress.h"
#include "libfrag/similarity/borrowed.h"
#include "libfrag/similarity/keypoints.h"

namespace frag {

struct RotatedPair {
  std::uint32_t first = 0, second = 0;  // positions, first < second
  bool mirrored = false;
  int matches = 0;  // keypoints that agree on one rotation, size and place
  int blocks = 0;   // blocks with keypoints in one of the images, at most 16
  int share = 0;    // of these blocks, in thousandths, with keypoints that agree
};

// Pairs in order. Takes about 5 ms per image, and 35 KB of memory per image for an index.
// Errc::interrupted after a stop signal.
std::vector<RotatedPair> find_rotated_views(const Borrowed<Keypoints>& images);

// Where keypoints say that one image lies on another: its place z, after any mirroring, is the
// other's place factor * z + move. Places are as in Keypoint.
struct Overlay {
  std::uint32_t image = 0, other = 0;  // positions
  bool mirrored = false;
  std::complex<double> factor{1}, move{0};
};
using OverlayTest = std::function<bool(const Overlay&, const RotatedPair&)>;

// The same search, but `accepts` decides which pairs count. It is called on several threads.
// Adds the images to `progress`. With `is_sought`, each pair has such an image.
std::vector<RotatedPair> find_overlays(const Borrowed<Keypoints>& images,
                                       const OverlayTest& accepts, Progress& progress,
                                       const std::function<bool(std::uint32_t)>& is_sought = {});

}  // namespace frag
