// SPDX-License-Identifier: Apache-2.0
//
// Every way to fit a head: features, targets and weights in, layers out. Nothing here splits or
// scores. Features are standardised, and equal input and thread counts give equal bits.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "trainer/model/heads/view_head.h"

namespace frag::trainer {

struct Examples {
  std::size_t classes = 0, width = 0;
  // Per example: `width` features, or for attention one such row per view.
  std::vector<std::span<const float>> features{};
  std::vector<std::uint32_t> targets{};  // class numbers
  std::vector<float> weights{};          // with the mean 1; empty: all are 1
};

// The sufficient statistics for ridge regression. Sums are weighted, and centred on `mean`.
struct ExampleSums {
  double count = 0;
  std::vector<double> shares;        // [classes]: each class's share of `count`
  std::vector<double> mean;          // [width]
  std::vector<double> products;      // [width, width]
  std::vector<double> with_targets;  // [width, classes]
};

// Fits ridge regression to one-hot targets, and returns a head for each penalty (per feature). A
// class without examples scores -1 and never wins. Errc::bad_input if no features give such sums.
std::vector<LinearHead> fit_ridge(const Examples& examples, std::span<const double> penalties);
std::vector<LinearHead> fit_ridge(const ExampleSums& sums, std::span<const double> penalties);

// Fits multinomial logistic regression: minimises the mean cross-entropy plus decay / 2 times the
// squared weights. `rough` takes fewer steps in 32 bits, for many examples.
enum class Convergence { exact, rough };
LinearHead fit_logistic(const Examples& examples, double decay,
                        Convergence convergence = Convergence::exact);

// Fits gated attention, for a class that a few views decide. Its width is the number of classes.
ViewHead fit_attention(const Examples& examples);

}  // namespace frag::trainer
