// SPDX-License-Identifier: Apache-2.0
//
// A network's prediction for an image: for each of its fragments, and for all of them together.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "trainer/data/fragment_set.h"
#include "trainer/data/network_answers.h"
#include "trainer/data/settings/model_card.h"
#include "trainer/prediction/input/picture.h"

namespace frag::trainer {

// How every command prepares images for that card. A guess is told as a warning.
PictureRules rules_of(const ModelCard& card);

struct PicturePrediction {
  std::string name;
  std::uint32_t class_number = 0;     // with the largest mean probability; the lowest among equals
  std::vector<double> mean;           // per class: mean probability over the fragments
  std::vector<std::uint64_t> votes;   // per class: number of fragments predicted as that class
  std::vector<std::uint32_t> called;  // predicted class per fragment, in order of Picture::tiles
  std::vector<float> probabilities;   // [fragments, classes] row by row
  // The distance from the training items (heads/familiarity.h, or data/texture.h): per fragment, or
  // one for all views. Empty if the network does not know them.
  std::vector<double> unfamiliar;
  std::vector<PictureRemark> remarks;  // those of the image, and what its fragments show
  std::optional<bool> check;           // whether a person should check the class; absent if unknown
  std::vector<bool> check_fragments;   // the same per fragment; empty if unknown

  // Sets `probabilities`, `called` and `votes`.
  void take_fragments(std::vector<float> rows, std::size_t classes);
  std::uint64_t fragments() const { return called.size(); }
  // The median over the fragments.
  std::optional<double> unfamiliarity() const;
  bool is_unfamiliar() const { return unfamiliarity().value_or(0) > 1; }
  // How much it needs a look: the probability of the other classes, plus 1 if it is unfamiliar.
  double doubt() const { return 1 - mean[class_number] + (is_unfamiliar() ? 1 : 0); }
};

// Whether far more of a batch is unfamiliar than the one in twenty of a model's own new images.
bool is_foreign_batch(std::uint64_t unfamiliar, std::uint64_t all);

// Adds the image's remarks, and how its channels and levels differ from those in training.
void compare_pixels(const ModelCard& card, const Picture& picture, const LevelCounter& counter,
                    std::vector<PictureRemark>& remarks);

// The name of the predicted class.
inline const std::string& class_name(const PicturePrediction& prediction, const ModelCard& card) {
  return card.classes[prediction.class_number];
}

// Whether a training of the model had these very pixels.
bool has_trained_on(const ModelCard& card, const Picture& picture);

}  // namespace frag::trainer
