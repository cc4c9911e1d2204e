// SPDX-License-Identifier: Apache-2.0
//
// The parts of the images that a classifier of pixels learns from, and is tested on.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "trainer/auto/pixels/labelled_images.h"

namespace frag::trainer {

// A tile of a LabelImage that has labels.
struct Window {
  std::uint32_t source = 0;
  Box box;
  std::vector<std::uint64_t> labelled;  // pixels per class
  std::vector<std::uint64_t> runs{};    // per class: unbroken runs along rows and columns
  std::size_t tile = 0;                 // the tile's number in the LabelImage
  std::uint64_t borders = 0;            // the runs that begin right after another class
};

// The tiles of one mask that have labelled pixels, row by row.
std::vector<Window> windows_of_mask(const PixelLabels& labels, std::uint32_t source,
                                    std::size_t classes);
// The tiles of all `images` that have labelled pixels, ordered by source and then row by row.
std::vector<Window> labelled_windows(const LabelledImages& images,
                                     const std::vector<std::string>& classes);

// Returns an even sample of `all` with an area of about `pixels`, or all if they are no larger. For
// a class that the sample would hardly show, the windows with most of it are added. Pure function.
std::vector<Window> some_windows(std::vector<Window> all, double pixels);

std::vector<std::uint32_t> sources_of(const std::vector<Window>& windows);
// The number of labelled pixels per class in `windows`, which must not be empty.
std::vector<double> labelled_in(const std::vector<Window>& windows);
// The total area of `windows`, including their unlabelled pixels.
double pixels_in(const std::vector<Window>& windows);

}  // namespace frag::trainer
