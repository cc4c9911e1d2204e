// SPDX-License-Identifier: Apache-2.0
//
// Reads the objects that another program has found, in place of a model's: a numbered mask or a
// file of outlines for each image. Thread-safe.
#pragma once

#include <string>
#include <vector>

#include "trainer/prediction/input/picture.h"
#include "trainer/prediction/pixel_map.h"

namespace frag::trainer {

struct GivenMasks {
  std::string pattern;  // names the mask of each image, such as "masks/{stem}.tif"
  bool missing_are_empty = false;
  bool are_detections = false;  // QuPath's detections count, and its annotations do not
  bool is_shared = false;       // one file of COCO or VIA has the outlines of all images
};

// Returns a stand-in card that takes images as they are. Its classes are the background and
// "object", or those of the outlines of the images in `places`. For outlines, it also sets
// `are_detections` and `is_shared`. Errc::bad_input if their classes are unclear.
ModelCard card_of_masks(const std::vector<std::string>& places, GivenMasks& masks);

// Reads the image's mask or outlines as a map with objects. `card` is from card_of_masks().
// Errc::bad_input if the mask is missing or does not fit.
PixelMap map_of_mask(const GivenMasks& masks, const ModelCard& card, const Picture& picture,
                     std::vector<PictureRemark>& remarks);

}  // namespace frag::trainer
