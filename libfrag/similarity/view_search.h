// SPDX-License-Identifier: Apache-2.0
//
// Finds the images of a set that show the same view, also turned by multiples of 90 degrees,
// mirrored, cropped by up to 5 % per edge, resized, encoded again, noisy, or brighter.
//
// The result depends only on the images and their order, not on the machine or its cores.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <vector>

#include "libfrag/image/image.h"
#include "libfrag/similarity/borrowed.h"
#include "libfrag/similarity/outline.h"
#include "libfrag/similarity/view_matcher.h"

namespace frag {

// What is kept of an image: about 18 KB.
struct Sketch {
  View view;
  Outline outline;

  // Of one colour. Such images are equal without showing one specimen.
  bool is_blank() const {
    return outline.norm == 0 && std::ranges::all_of(view.contrast, std::logical_not());
  }
};
// Pure and thread-safe. Takes about 1 ns per pixel and 1 ms.
Sketch sketch_of(const Image& image);

struct ViewPair {
  std::uint32_t first = 0, second = 0;  // positions, first < second
  int symmetry = 0;                     // turns the first image into the second
  ViewVerdict verdict = ViewVerdict::different;
  ViewMatch match;
};

struct ViewPairs {
  std::vector<ViewPair> pairs;   // in order, without different ones
  std::uint64_t candidates = 0;  // pairs that were compared in detail
};

// Compares all images, on all cores. Images without detail (View::even) are in no pair. An image is
// compared in detail with the 32 others whose outlines are most similar to its own. Blocks that
// look the same in most images (a scale bar, dirt on the sensor) do not count, and neither does a
// likeness that an image has with many others. Errc::interrupted
// after a stop signal.
// With `is_sought`, each pair has such an image.
ViewPairs find_same_views(const Borrowed<Sketch>& sketches,
                          const std::function<bool(std::uint32_t)>& is_sought = {});

}  // namespace frag
