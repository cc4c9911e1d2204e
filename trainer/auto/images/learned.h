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
  // As in Trial.
  std::vector<float> probabilities, with_half, moments;
  std::vector<float> map;                     // as neighbour_map() gives it
  std::vector<float> by_image{};              // as in Trial
  std::optional<double> seconds_per_image{};  // as in Verdict
  double planned_seconds = 0;                 // of two cores, for all that it has computed
  std::vector<float> without_similar{};       // as in Trial
  bool wants_tuning = false;                  // by the TuningOffer that it had
  std::optional<double> spared_seconds{};     // of the views that it left out for that
  std::optional<ItemRows> tested{};           // the rows that a verdict may rest on; absent: all
};

}  // namespace frag::trainer
