// SPDX-License-Identifier: Apache-2.0
//
// Out-of-distribution detection: how far features are from those of the training items. It is
// needed because a classifier answers with confidence even if an image shows none of its classes.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "trainer/model/heads/fitting.h"

namespace frag::trainer {

// A low-rank summary of the training features; it does not hold the features of single items.
struct Familiarity {
  std::vector<float> mean, scale;  // [features]; z = (features - mean) * scale
  // [rank, features]: the principal directions of z, shortened as ridge regression would.
  std::vector<float> directions;

  // Returns the squared length of the standardised features that the principal directions do not
  // explain. Above 1, they are unfamiliar.
  double distance(std::span<const float> features) const;
};

// Summarises the examples, scaled so that 5 % exceed the distance 1 when their fold is held out.
// `folds` has a number per example. Absent if too few can be held out, or if all are equal.
std::optional<Familiarity> fit_familiarity(const Examples& examples,
                                           std::span<const std::uint32_t> folds,
                                           std::size_t most_directions = INT32_MAX);

// Summarises the examples, scaled for the mean features of an image: 2.5 % of new images exceed the
// distance 1, if distances are log-normal. `folds` and `images` have a number per example, and each
// image lies in one fold. Absent if fewer than three images can be held out.
std::optional<Familiarity> fit_familiarity_of_means(const Examples& examples,
                                                    std::span<const std::uint32_t> folds,
                                                    std::span<const std::uint32_t> images);

// Fits a linear score of an image's mean features that exceeds 1 if the mean lies nearer to the
// `changed` examples, and farther out than held-out examples do. It finds that one change far
// sooner than a distance in all directions. Absent if fewer than three images can be held out.
std::optional<LinearHead> fit_score_of_change(const Examples& examples,
                                              std::span<const std::uint32_t> folds,
                                              std::span<const std::uint32_t> images,
                                              const Examples& changed,
                                              std::span<const std::uint32_t> folds_of_changed);

}  // namespace frag::trainer
