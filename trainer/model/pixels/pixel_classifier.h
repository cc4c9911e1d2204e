// SPDX-License-Identifier: Apache-2.0
//
// A classifier of pixels, and its weights file: a network of pixels, or else a perceptron on
// filters and patches. The card's key "pixels" or "shrink" marks it, and its own tensors begin with
// "pixels." (trainer/model/README.md).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "libfrag/labels/masks/label_files.h"
#include "libfrag/weights/model_weights.h"
#include "trainer/model/heads/perceptron.h"
#include "trainer/model/pixels/filters.h"
#include "trainer/model/pixels/patch_map.h"
#include "trainer/model/pixels/pixel_familiarity.h"
#include "trainer/nn/models/unet_shape.h"
#include "trainer/prediction/pixel_map.h"

namespace frag::trainer {

inline constexpr const char* kFiltersAlone = "filters";  // the card's model without an encoder
inline constexpr double kMostSmoothing = 4;

struct PixelClassifier {
  ModelCard card;
  FilterBank filters{};
  std::optional<PatchScale> patches{};
  std::optional<Network> encoder{};  // present with `patches`
  Perceptron head{};                 // reads the filters, then the patches
  double smoothing = 0;              // sigma of the blur of its probabilities, in pixels
  LabelRule labels{};                // how the masks of its training were read
  std::vector<double> shares{};      // of the classes in complete training masks; may be empty
  std::optional<PixelFamiliarity> familiarity{};  // absent with too few images, and before 0.5.0

  std::optional<Network> network{};  // instead of filters, patches, head and smoothing

  // Returns the number of features per pixel that `familiarity` compares.
  std::size_t features() const { return network ? models::kUnetFeatures : filters.features(); }
  // Speeds up inference of `encoder` or `network` by Network::pack(), and sets `packed_in`.
  void pack(std::optional<Precision> precision);
  Precision packed_in = Precision::full;
  std::vector<PaletteEntry> palette() const { return palette_of(card, labels); }
  // Returns the bytes of a complete safetensors file.
  std::string weights() const;
};

PixelClassifier pixel_classifier_of(Network network);
// Whether the weights with that card are those of a PixelClassifier.
inline bool classifies_pixels(const Json& card) {
  return card.contains("pixels") || card.contains("shrink");
}
// Builds the classifier from a file's weights. Throws Errc::bad_input that begins with `what`.
PixelClassifier pixel_classifier_of(rounds::ModelWeights weights, const std::string& what);

}  // namespace frag::trainer
