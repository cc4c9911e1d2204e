// SPDX-License-Identifier: Apache-2.0
//
// Makes the maps and thumbnail of a Prediction from classified fragments or pixels. Thread-safe.
#pragma once

#include <cstddef>
#include <string>

#include "frag/model.h"
#include "trainer/prediction/pixel_map.h"
#include "trainer/prediction/prediction.h"

namespace frag::trainer {

// Returns why the image can have no maps in memory; empty if it can. `planes` is the number of
// classes if a map of probabilities is wanted, and else 0.
std::string obstacle_to_maps(const Picture& picture, std::size_t planes);

// These fill the maps of `to`, if obstacle_to_maps() is empty. With `with_probabilities`, a
// PixelMap must have kept its probabilities.
void add_maps(Prediction& to, const Picture& picture, const PicturePrediction& tiles,
              bool with_probabilities);
void add_maps(Prediction& to, const Picture& picture, const PixelMap& pixels,
              bool with_probabilities);

// These return a small PNG of the image as the model has cropped it, with any given classes on it.
std::string thumbnail_of(const Picture& picture);
std::string thumbnail_of(const Picture& picture, const PicturePrediction& tiles,
                         const ModelCard& card);
std::string thumbnail_of(const Picture& picture, const PixelMap& pixels, const ModelCard& card);

}  // namespace frag::trainer
