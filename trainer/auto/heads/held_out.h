// SPDX-License-Identifier: Apache-2.0
//
// Scores of items from heads that have not seen them, and how to turn those into probabilities.
// Pure functions. Items count as Labels::weights() says.
#pragma once

#include <span>
#include <vector>

#include "trainer/evaluation/metrics/calibration.h"
#include "trainer/model/heads/bags.h"

namespace frag::trainer {

class HeldOut {
 public:
  // Scores below are [rows, classes], row by row. There are none if `rows` is empty.
  HeldOut(const Labels& labels, const ItemRows& rows);

  // What to add to each class's score, so that none is favoured.
  std::vector<float> shifts(std::span<const float> scores) const;

  // The factor that makes logits of the scores, and the mean cross entropy of these.
  struct Scaling {
    float factor = 1;
    double loss = 0;
  };
  Scaling scaling(std::span<const float> scores) const;

  // That of these logits, as they are.
  double loss(std::span<const float> logits) const { return at(logits, 1).loss; }

  // The number of rows whose class does not have the highest score.
  std::size_t mistakes(std::span<const float> scores) const;
  // The mean over the classes that occur, of the share of their rows without a mistake.
  double balanced_accuracy(std::span<const float> scores) const;

  // The largest cross entropy of the decision between two classes, which count equally. A guess has
  // log(2).
  double hardest_pair(std::span<const float> scores, double factor) const;

 private:
  ScaledLoss at(std::span<const float> scores, double factor) const;

  std::size_t classes_;
  std::vector<std::uint32_t> truth_;
  std::vector<float> weights_;
};

}  // namespace frag::trainer
