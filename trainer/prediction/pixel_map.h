// SPDX-License-Identifier: Apache-2.0
//
// A class for each pixel of an image, from a model or from a given mask, and the values with which
// its label images are written.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "libfrag/image/objects/object_map.h"
#include "libfrag/labels/masks/label_files.h"
#include "trainer/data/settings/model_card.h"

namespace frag::trainer {

struct PixelMap {
  LabelImage labels;                         // kUnlabelled outside a region
  std::vector<std::uint64_t> pixels;         // per class
  std::vector<double> mean_probabilities{};  // per class
  std::optional<double> unfamiliar{};        // above 1, the image is unlike the training images
  std::optional<LabelImage> depths{};        // from a network of objects
  std::optional<ObjectMap> objects{};        // once they are separated
  // The next two are empty unless they were asked for.
  std::vector<float> probabilities{};  // [pixels row by row, classes]
  std::vector<float> mean_features{};
  std::vector<ObjectMap> covered{};  // the whole shapes of given outlines that others overlap
};

// Sets `classes` to kUnlabelled outside `region`, which is 0 inside and kUnlabelled outside.
void unlabel_outside(const Image& region, Image& classes);

// Whether each class has one number or colour in the masks that `labels` describes.
bool has_values_of_masks(const ModelCard& card, const LabelRule& labels);
// Returns each class's value and colour in label images: as in the masks if possible, else from 0.
std::vector<PaletteEntry> palette_of(const ModelCard& card, const LabelRule& labels);

// Resets the tiling in a card of pixels: a dataset's small tiles cost a slide time and memory.
void reset_tiling(ModelCard& card);

}  // namespace frag::trainer
