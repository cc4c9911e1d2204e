// SPDX-License-Identifier: Apache-2.0
//
// Describes the brightness and texture of each class, however much of it an image has. A specimen
// with no pores, or with twice as many, has unusual blocks, but its classes look as usual.
#pragma once

#include <cstddef>
#include <vector>

#include "libfrag/image/image.h"

namespace frag::trainer {

class ClassLooks {
 public:
  // Statistics per channel: mean level, deviation, and mean differences over 1 and 3 pixels.
  static constexpr std::size_t kPerChannel = 4;

  // Adds each labelled pixel to the statistics of its class. `classes` is the map of `pixels`.
  void add(const Image& pixels, const Image& classes);
  void add(const ClassLooks& more);

  // Returns two rows per class, for its inside and its rim: the share of the area, then each
  // channel's statistics as shares of the range of levels, or -1 if the pixels are too few.
  std::vector<float> table(std::size_t classes) const;

 private:
  struct Sums {
    double area = 0;
    std::vector<double> levels{};
  };
  std::vector<Sums> sums_;  // per class: its inside, then its rim
};

// Compares an image's ClassLooks::table() with the training's. At most 1 if the image has other
// shares of the classes, but each class looks as in training. Infinite if the shares are alike.
double distance_of_looks(const std::vector<float>& own, const std::vector<float>& trained,
                         std::size_t classes);

}  // namespace frag::trainer
