// SPDX-License-Identifier: Apache-2.0
//
// The objects that another program has found, in the place of a model's: a numbered mask or a file
// of outlines for each image. Thread-safe.
#pragma once

#include <string>
#include <vector>

#include "trainer/prediction/input/picture.h"
#include "trainer/prediction/pixel_map.h"

namespace frag::trainer {

struct GivenMasks {
  std::string pattern;  // as for sidecar_of()
  bool missing_are_empty = false;
  bool are_detections = false;  // of QuPath, so an image with only annotations is empty
  bool is_shared = false;       // one file of COCO or VIA has the outlines of all images
};

// It stands for a model that takes images as they are. Its classes are the background and "object",
// or those that the outlines of the images in `places` have. It also finds out whether these
// `masks` are detections. Errc::bad_input if their classes are unclear.
ModelCard card_of_masks(const std::vector<std::string>& places, GivenMasks& masks);

// With its objects. `card` is the one above. Errc::bad_input if the mask is missing
// or does not fit.
PixelMap map_of_mask(const GivenMasks& masks, const ModelCard& card, const Picture& picture,
                     std::vector<PictureRemark>& remarks);

}  // namespace frag::trainer
