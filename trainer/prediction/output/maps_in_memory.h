// SPDX-License-Identifier: Apache-2.0
//
// The maps and the thumbnail of a Prediction, from the classes of fragments or of pixels. Any
// thread.
#pragma once

#include <cstddef>
#include <string>

#include "frag/model.h"
#include "trainer/prediction/pixel_map.h"
#include "trainer/prediction/prediction.h"

namespace frag::trainer {

// Why the image can have no maps in memory; empty if it can. `planes` is the number of classes if
// it is to have a map of probabilities, and else 0.
std::string obstacle_to_maps(const Picture& picture, std::size_t planes);

// These need an image without an obstacle. The pixels must have kept their probabilities, if those
// are wanted.
void add_maps(Prediction& to, const Picture& picture, const PicturePrediction& tiles,
              bool with_probabilities);
void add_maps(Prediction& to, const Picture& picture, const PixelMap& pixels,
              bool with_probabilities);

// PNG files. The image is shown as the model has cropped it.
std::string thumbnail_of(const Picture& picture);
std::string thumbnail_of(const Picture& picture, const PicturePrediction& tiles,
                         const ModelCard& card);
std::string thumbnail_of(const Picture& picture, const PixelMap& pixels, const ModelCard& card);

}  // namespace frag::trainer
