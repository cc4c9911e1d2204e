// SPDX-License-Identifier: Apache-2.0
#include "trainer/auto/heads/held_out.h"

#include <algorithm>
#include <array>
#include <cmath>
#include <map>

namespace frag::trainer {

HeldOut::HeldOut(const Labels& labels, const ItemRows& rows)
    : classes_(labels.classes), weights_(labels.weights(rows)) {
  for (const std::uint32_t row : rows) truth_.push_back(labels.of_items[row]);
}

std::vector<float> HeldOut::shifts(std::span<const float> scores) const {
  std::vector<float> shifts(classes_);
  std::vector<bool> occurs(classes_);
  for (const std::uint32_t truth : truth_) occurs[truth] = true;
  if (std::ranges::contains(occurs, false)) return shifts;  // its low scores would be right
  for (std::size_t i = 0; i < scores.size(); ++i)
    shifts[i % classes_] -= scores[i] * weights_[i / classes_] / static_cast<float>(truth_.size());
  return shifts;
}

// Targets are smoothed as by Platt (1999), so that a few right answers give no certainty.
ScaledLoss HeldOut::at(std::span<const float> scores, double factor) const {
  const auto count = static_cast<double>(truth_.size());
  ScaledLoss mean;
  for (std::size_t i = 0; i < truth_.size(); ++i) {
    const ScaledLoss one =
        scaled_loss(scores.subspan(i * classes_, classes_), truth_[i], factor, 1 / (count + 2));
    mean.loss += weights_[i] * one.loss / count;
    mean.slope += weights_[i] * one.slope / count;
  }
  return mean;
}

// The loss is convex in the factor, so its slope changes sign once.
HeldOut::Scaling HeldOut::scaling(std::span<const float> scores) const {
  double low = 0.05, high = 500;
  while (high / low > 1.01) {
    const double middle = std::sqrt(low * high);
    (at(scores, middle).slope > 0 ? high : low) = middle;
  }
  return {.factor = static_cast<float>(low), .loss = at(scores, low).loss};
}

std::size_t HeldOut::mistakes(std::span<const float> scores) const {
  std::size_t count = 0;
  for (std::size_t i = 0; i < truth_.size(); ++i) {
    const std::span<const float> row = scores.subspan(i * classes_, classes_);
    if (std::ranges::max_element(row) - row.begin() != truth_[i]) ++count;
  }
  return count;
}

double HeldOut::balanced_accuracy(std::span<const float> scores) const {
  std::map<std::uint32_t, double> counts;
  for (const std::uint32_t truth : truth_) ++counts[truth];
  double sum = 0;
  for (std::size_t i = 0; i < truth_.size(); ++i) {
    const std::span<const float> row = scores.subspan(i * classes_, classes_);
    if (std::ranges::max_element(row) - row.begin() == truth_[i]) sum += 1 / counts[truth_[i]];
  }
  return sum / static_cast<double>(counts.size());
}

double HeldOut::hardest_pair(std::span<const float> scores, double factor) const {
  std::vector<double> counts(classes_), losses(classes_ * classes_);  // by true and other class
  for (std::size_t i = 0; i < truth_.size(); ++i) {
    const std::span<const float> row = scores.subspan(i * classes_, classes_);
    ++counts[truth_[i]];
    for (std::size_t other = 0; other < classes_; ++other) {
      losses[truth_[i] * classes_ + other] +=
          scaled_loss(std::array{row[truth_[i]], row[other]}, 0, factor).loss;
    }
  }
  double hardest = 0;
  for (std::size_t a = 0; a < classes_; ++a) {
    for (std::size_t b = 0; b < a; ++b) {
      if (counts[a] == 0 || counts[b] == 0) continue;
      hardest = std::max(
          hardest,
          (losses[a * classes_ + b] / counts[a] + losses[b * classes_ + a] / counts[b]) / 2);
    }
  }
  return hardest;
}

}  // namespace frag::trainer
