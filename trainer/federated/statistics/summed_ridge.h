// SPDX-License-Identifier: Apache-2.0
//
// Ridge regression from moments alone, with a head per scale as in `fragtrain auto`. Pure
// functions. With depths, a scale's head is the mean of one for each depth.
//
// All classes count equally. For that, each is taken to scatter as all do together: the products of
// each class by itself would be too many numbers. It is exact for classes of one size.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "trainer/federated/statistics/moments.h"
#include "trainer/model/heads/fitting.h"

namespace frag::trainer {

struct RidgeOptions {
  std::vector<double> penalties{0.5, 0.1,
                                3};  // per standardised feature; the first is the usual one
  bool may_drop_scale = true;
  bool may_drop_depths = false;  // all but the last, which alone is better for objects
};

struct SummedRidge {
  double penalty = 0;
  std::vector<std::size_t> scales{};  // the chosen ones
  bool last_depth_only = false;       // `heads` then read only its features
  // The held-out squared error, as a share of that of guessing. Absent if no fold can be held out.
  std::optional<double> error{};
  // Per chosen scale. They depend on the folds only through these choices.
  std::vector<LinearHead> heads{};
  // Per fold, from the other folds: the mean of the chosen heads, over the features of all scales.
  std::vector<LinearHead> without_fold{};
};

// Chooses by the squared error on each fold. A class without images scores -1 and never wins.
// Errc::bad_input if the moments are not those of real features.
SummedRidge fit_summed_ridge(const Moments& moments, const RidgeOptions& options);

// Whether the head has learned from images of that class.
inline bool knows_class(const LinearHead& head, std::size_t label) {
  const std::size_t width = head.weight.size() / head.bias.size();
  for (const float one : std::span(head.weight).subspan(label * width, width)) {
    if (one != 0) return true;
  }
  return false;
}

}  // namespace frag::trainer
