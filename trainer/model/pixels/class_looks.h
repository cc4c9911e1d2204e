// SPDX-License-Identifier: Apache-2.0
//
// What each class looks like, however much of it an image has. A specimen with no
// pores, or with twice as many, has unusual blocks, but the usual looks. A value.
#pragma once

#include <cstddef>
#include <vector>

#include "libfrag/image/image.h"

namespace frag::trainer {

class ClassLooks {
 public:
  // Per channel: the mean level, its deviation, and the steps over one pixel and over three.
  static constexpr std::size_t kPerChannel = 4;

  // `classes` is the map of `pixels`.
  void add(const Image& pixels, const Image& classes);
  void add(const ClassLooks& more);

  // Two rows per class, for its inside and its rim: the share of the area, and then the numbers of
  // each channel, as shares of the range of levels. They are -1 for too few pixels.
  std::vector<float> table(std::size_t classes) const;

 private:
  struct Sums {
    double area = 0;
    std::vector<double> levels{};
  };
  std::vector<Sums> sums_;  // by row
};

// For the tables of an image and of the training. It is at most 1 if the image has other shares of
// the classes, but each of them looks as it did. With the same shares, it is infinite.
double distance_of_looks(const std::vector<float>& own, const std::vector<float>& trained,
                         std::size_t classes);

}  // namespace frag::trainer
