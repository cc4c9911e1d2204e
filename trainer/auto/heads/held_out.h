// SPDX-License-Identifier: Apache-2.0
//
// Rates and calibrates the scores of held-out items, weighted by Labels::weights(). Pure functions.
#pragma once

#include <span>
#include <vector>

#include "trainer/evaluation/metrics/calibration.h"
#include "trainer/model/heads/bags.h"

namespace frag::trainer {

class HeldOut {
 public:
  // Holds the labels of `rows`. The methods take scores as [rows, classes], row by row.
  HeldOut(const Labels& labels, const ItemRows& rows);

  // What to add to each class's score to make its mean 0. All are 0 if a class has no row.
  std::vector<float> shifts(std::span<const float> scores) const;

  // The inverse temperature that best turns scores into logits, and their mean cross entropy.
  struct Scaling {
    float factor = 1;
    double loss = 0;
  };
  Scaling scaling(std::span<const float> scores) const;

  // The mean cross entropy of `logits` at a temperature of 1.
  double loss(std::span<const float> logits) const { return at(logits, 1).loss; }

  // The number of rows whose class does not have the highest score.
  std::size_t mistakes(std::span<const float> scores) const;
  // The mean recall of the classes that occur.
  double balanced_accuracy(std::span<const float> scores) const;

  // The cross entropy of `factor` * `scores` for the two classes that are hardest to tell apart,
  // with both weighted equally. Guessing gives log(2).
  double hardest_pair(std::span<const float> scores, double factor) const;

 private:
  ScaledLoss at(std::span<const float> scores, double factor) const;

  std::size_t classes_;
  std::vector<std::uint32_t> truth_;
  std::vector<float> weights_;
};

}  // namespace frag::trainer
