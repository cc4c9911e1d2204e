// SPDX-License-Identifier: Apache-2.0
//
// How far features are from those of the training items. A classifier answers with confidence even
// if an image shows none of its classes. A value and pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "trainer/model/heads/fitting.h"

namespace frag::trainer {

// A summary of low rank; it does not hold the features of single items.
struct Familiarity {
  std::vector<float> mean, scale;  // [features]; z = (features - mean) * scale
  // [rank, features]: the principal directions of z, shortened as ridge regression would.
  std::vector<float> directions;

  // The squared length of z that the directions do not explain. Above 1, it is unfamiliar.
  double distance(std::span<const float> features) const;
};

// One in twenty examples exceeds 1 if its fold is held out. `folds` has a number per example.
// Absent if too few can be held out, or if they are all equal.
std::optional<Familiarity> fit_familiarity(const Examples& examples,
                                           std::span<const std::uint32_t> folds,
                                           std::size_t most_directions = INT32_MAX);

// The same summary for the mean of an image's examples. `images` has a number per example, and each
// lies in one fold. One in forty new images exceeds 1, if the logarithms of their distances are
// normal. Absent if fewer than three images can be held out.
std::optional<Familiarity> fit_familiarity_of_means(const Examples& examples,
                                                    std::span<const std::uint32_t> folds,
                                                    std::span<const std::uint32_t> images);

// A linear score of such a mean that rises towards the `changed` examples, and exceeds 1 if it lies
// nearer to them, and farther out than held-out examples do. It finds that one change far sooner
// than a distance in all directions. Absent if fewer than three images can be held out.
std::optional<LinearHead> fit_score_of_change(const Examples& examples,
                                              std::span<const std::uint32_t> folds,
                                              std::span<const std::uint32_t> images,
                                              const Examples& changed,
                                              std::span<const std::uint32_t> folds_of_changed);

}  // namespace frag::trainer
