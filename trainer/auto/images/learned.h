// SPDX-License-Identifier: Apache-2.0
//
// What `fragtrain auto` has learned, with or without an encoder. A value.
#pragma once

#include <optional>
#include <vector>

#include "trainer/auto/prepare/items.h"
#include "trainer/model/classifier.h"
#include "trainer/model/heads/bags.h"

namespace frag::trainer {

struct Learned {
  Classifier classifier;  // fitted to all items
  Items items;
  // Held-out probabilities, those with half of the groups, and channel statistics, as in Trial.
  std::vector<float> probabilities, with_half, moments;
  std::vector<float> map;                     // the similarity map, [items, 2] within [0, 1]
  std::vector<float> by_image{};              // Trial::by_image: from folds that ignore groups
  std::optional<double> seconds_per_image{};  // the estimated time of one prediction
  double planned_seconds = 0;                 // of two cores, for all that it has computed
  std::vector<float> without_similar{};       // from folds that keep similar images together
  bool wants_tuning = false;                  // the encoder is to be fine-tuned next
  std::optional<double> spared_seconds{};     // saved by skipping views in favour of fine-tuning
  std::optional<ItemRows> tested{};           // the rows that a verdict may rest on; absent: all
};

}  // namespace frag::trainer
