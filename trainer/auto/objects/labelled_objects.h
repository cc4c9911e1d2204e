// SPDX-License-Identifier: Apache-2.0
//
// Measures the labelled objects, to choose the scale and augmentation of the U-Net that finds them.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "libfrag/dataset/source_store.h"

namespace frag::trainer {

// The sizes of labelled objects, in pixels. An object's width is its area / its box's longer edge.
struct LabelledObjects {
  std::size_t count = 0;
  double width = 0;       // geometric mean of the median over objects and that over images
  double spread = 0;      // half the 10 to 90 % range of the logs of the images' median widths
  double least_area = 0;  // the share kShareOfSmallObjects of the objects is smaller

  std::int64_t shrink() const;
  // The largest change of the logarithm of the magnification during training (Augmentation::zoom).
  double zoom() const;
  // The value of a job's key "augment" for these objects.
  std::string augmentation() const;
};

// Measures the objects in the masks of `sources`, not the background. All is 0 if there are none.
LabelledObjects measure_labelled_objects(const SourceStore& store,
                                         const std::vector<std::uint32_t>& sources);

}  // namespace frag::trainer
