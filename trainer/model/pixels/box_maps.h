// SPDX-License-Identifier: Apache-2.0
//
// Maps boxes of an image with any classifier of pixels, from one MapInput that surrounds them.
#pragma once

#include <functional>
#include <span>
#include <vector>

#include "trainer/model/pixels/network_tiles.h"
#include "trainer/model/pixels/pixel_classifier.h"

namespace frag::trainer {

// Returns `box` widened by the radius of the smoothing, within `image`.
Box box_to_classify(const Box& box, const Box& image, double smoothing);

// Returns [features, pixels of `box`]: the filters, then the components of each map. Thread-safe.
std::vector<float> pixel_features(const FilterBank& filters, std::span<const PatchMap> maps,
                                  const PixelWindow& pixels, const Box& box);

// Smooths `probabilities`, [classes, pixels of `known`], and returns the most probable classes in
// `box` as a grey image. `known` includes box_to_classify(). `smoothed` gets the smoothed
// probabilities, [classes, pixels of `box`]. Thread-safe.
Image classes_in(const Box& box, std::span<const float> probabilities, const Box& known,
                 double smoothing, std::vector<float>* smoothed = nullptr);

// Returns the factor by which a MapInput is smaller than the image; 1 without a network.
std::int64_t shrink_of(const PixelClassifier& classifier);
// Estimates the seconds that one core needs to map one pixel.
double seconds_of_pixel(const PixelClassifier& classifier);

// Returns the box of pixels that mapping `box` reads. `margin` applies only to a network.
Box box_to_read(const PixelClassifier& classifier, const Box& box, const Box& image,
                std::int64_t margin = kMarginOfNetwork);
// Reads the pixels needed to map `box`, or boxes up to kMarginOfNetwork input pixels beyond it.
MapInput read_input(const PixelClassifier& classifier, const DecodedSource& pixels, const Box& box);
// Returns a copy of the part of `input` that is needed to map `box`.
MapInput narrowed(const PixelClassifier& classifier, const MapInput& input, const Box& box,
                  std::int64_t margin = kMarginOfNetwork);

struct BoxToMap {
  Box box;
  std::int64_t block = 0;  // edge of the blocks to describe for PixelFamiliarity; 0: none
};

// Returns the bounding box of `tiles`, which must not be empty.
Box box_of_all(std::span<const BoxToMap> tiles);

struct PixelsWanted {
  bool probabilities = false, features = false;
  int views = 1;  // a network averages 1, 2 (mirrored) or 8 (also turned) views of each box
};

// Maps each box with the packed classifier, and calls `visit` on any thread, with the index in
// `boxes` as the tile's number. Uses all threads unless side_by_side() calls it.
void map_boxes(PixelClassifier& classifier, const MapInput& input, std::span<const BoxToMap> boxes,
               const PixelsWanted& wanted, const std::function<void(MappedTile&)>& visit);

// Widens `point`, a box of the image, to whole squares of a grid of `edge` pixels of the input.
Box square_at(const PixelClassifier& classifier, const Box& point, std::int64_t edge);

// The map of one small box, which map_sample() describes as a single block for PixelFamiliarity.
struct MappedSample : MappedTile {
  Box box;
};
MappedSample map_sample(PixelClassifier& classifier, const MapInput& input, const Box& box,
                        const PixelsWanted& wanted, std::int64_t margin);

}  // namespace frag::trainer
