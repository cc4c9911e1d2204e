// SPDX-License-Identifier: Apache-2.0
//
// Ridge regression from moments alone, with a head per scale as in `fragtrain auto`. Pure
// functions. With depths, a scale's head is the mean of one for each depth.
//
// All classes have equal weight. For that, each is assumed to have the pooled covariance, since
// products per class would be too many numbers. This is exact for classes of equal size.
#pragma once

#include <optional>
#include <span>
#include <vector>

#include "trainer/federated/statistics/moments.h"
#include "trainer/model/heads/fitting.h"

namespace frag::trainer {

struct RidgeOptions {
  std::vector<double> penalties{0.5, 0.1, 3};  // per standardised feature; the first is the default
  bool may_drop_scale = true;
  bool may_drop_depths = false;  // may use only the last depth, which is better for objects
};

struct SummedRidge {
  double penalty = 0;                 // the chosen one
  std::vector<std::size_t> scales{};  // the indices of the chosen scales
  bool last_depth_only = false;       // `heads` read only the features of the last depth
  // The held-out squared error, relative to that of guessing. Absent if no fold can be held out.
  std::optional<double> error{};
  // One head per chosen scale, fitted to all images. The folds only affect the choices above.
  std::vector<LinearHead> heads{};
  // Per fold, a head fitted to the other folds: the chosen scales' mean, reading all features.
  std::vector<LinearHead> without_fold{};
};

// Fits ridge heads, and chooses penalty, scales and depths by cross-validated squared error. A
// class without images scores -1 and never wins. Errc::bad_input if the moments are impossible.
SummedRidge fit_summed_ridge(const Moments& moments, const RidgeOptions& options);

// Whether `head` has learned from images of the class `label`, that is, has nonzero weights for it.
inline bool knows_class(const LinearHead& head, std::size_t label) {
  const std::size_t width = head.weight.size() / head.bias.size();
  for (const float one : std::span(head.weight).subspan(label * width, width)) {
    if (one != 0) return true;
  }
  return false;
}

}  // namespace frag::trainer
