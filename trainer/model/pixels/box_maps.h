// SPDX-License-Identifier: Apache-2.0
//
// What any classifier of pixels makes of some boxes of an image, from one MapInput around them.
#pragma once

#include <functional>
#include <span>
#include <vector>

#include "trainer/model/pixels/network_tiles.h"
#include "trainer/model/pixels/pixel_classifier.h"

namespace frag::trainer {

// The pixels whose probabilities decide the classes in `box`.
Box box_to_classify(const Box& box, const Box& image, double smoothing);

// [features, pixels of `box`]: the filters, then the components of each map. Any thread.
std::vector<float> pixel_features(const FilterBank& filters, std::span<const PatchMap> maps,
                                  const PixelWindow& pixels, const Box& box);

// The class numbers in `box`, as a grey image. `probabilities` is [classes, pixels of `known`],
// which includes box_to_classify(). `smoothed` gets those that decide: [classes, pixels of `box`].
// Any thread.
Image classes_in(const Box& box, std::span<const float> probabilities, const Box& known,
                 double smoothing, std::vector<float>* smoothed = nullptr);

// The pixels of the image along one pixel of a MapInput.
std::int64_t shrink_of(const PixelClassifier& classifier);
// Of one core, as estimated.
double seconds_of_pixel(const PixelClassifier& classifier);

// What must be known to map `box`. `margin` is that of a network.
Box box_to_read(const PixelClassifier& classifier, const Box& box, const Box& image,
                std::int64_t margin = kMarginOfNetwork);
// It also serves boxes that lie up to kMarginOfNetwork of its pixels beyond that one.
MapInput read_input(const PixelClassifier& classifier, const DecodedSource& pixels, const Box& box);
// The part of an input that `box` needs.
MapInput narrowed(const PixelClassifier& classifier, const MapInput& input, const Box& box,
                  std::int64_t margin = kMarginOfNetwork);

struct BoxToMap {
  Box box;
  std::int64_t block = 0;  // as in PixelFamiliarity; 0: no blocks are described
};

// The smallest around them; there is at least one.
Box box_of_all(std::span<const BoxToMap> tiles);

struct PixelsWanted {
  bool probabilities = false, features = false;
  int views = 1;  // of a network, as in Network::map_pixels()
};

// The classifier is packed. It calls `visit` on any thread, with the place in `boxes` as the tile's
// number, and uses all threads unless side_by_side() calls it.
void map_boxes(PixelClassifier& classifier, const MapInput& input, std::span<const BoxToMap> boxes,
               const PixelsWanted& wanted, const std::function<void(MappedTile&)>& visit);

// The squares of a grid that touch that point or box of the image. `edge` counts pixels of the
// input.
Box square_at(const PixelClassifier& classifier, const Box& point, std::int64_t edge);

// The map of a small box that the input serves, as one block.
struct MappedSample : MappedTile {
  Box box;
};
MappedSample map_sample(PixelClassifier& classifier, const MapInput& input, const Box& box,
                        const PixelsWanted& wanted, std::int64_t margin);

}  // namespace frag::trainer
