// SPDX-License-Identifier: Apache-2.0
//
// Trials for tests: with given answers, or from a ridge classifier on synthetic features.
#pragma once

#include <algorithm>
#include <cmath>
#include <numbers>
#include <numeric>

#include "libfrag/base/random.h"
#include "trainer/evaluation/metrics/probabilities.h"
#include "trainer/evaluation/verdict/verdict.h"

namespace frag::test {

// Class c has sizes[c] items, each in a group of its own; there are no answers.
inline trainer::Trial trial_of(const std::vector<std::size_t>& sizes) {
  trainer::Trial trial;
  for (std::uint32_t c = 0; c < sizes.size(); ++c) {
    trial.classes.push_back("class" + std::to_string(c));
    trial.truth.insert(trial.truth.end(), sizes[c], c);
  }
  for (std::uint32_t i = 0; i < trial.truth.size(); ++i) {
    trial.names.push_back(std::to_string(i) + ".png");
    trial.groups.push_back(i);
    trial.folds.push_back(i % 5);
  }
  return trial;
}

// Sure answers; every `period`-th one is the next class. 0: none is wrong.
inline std::vector<float> answers_of(const trainer::Trial& trial, std::size_t period) {
  std::vector<std::uint32_t> predicted = trial.truth;
  for (std::size_t i = 0; period > 0 && i < predicted.size(); i += period)
    predicted[i] = (predicted[i] + 1) % static_cast<std::uint32_t>(trial.classes.size());
  return trainer::one_hot(predicted, trial.classes.size());
}

using Rows = std::vector<std::vector<double>>;

// Classes as normal clouds of deviation 1, whose centres scatter by `spread`.
class Clouds {
 public:
  static constexpr std::size_t kFeatures = 24;

  Clouds(std::size_t classes, double spread, std::uint64_t seed)
      : random_(seed), centres_(classes, std::vector<double>(kFeatures)) {
    for (std::vector<double>& centre : centres_) {
      for (double& value : centre) value = spread * normal();
    }
  }

  // The last feature is constant, for the classifier's bias.
  Rows draw(const std::vector<std::uint32_t>& classes) {
    Rows rows;
    for (const std::uint32_t c : classes) {
      rows.push_back(centres_[c]);
      for (double& value : rows.back()) value += normal();
      rows.back().push_back(3);
    }
    return rows;
  }

 private:
  double normal() {
    const double radius = std::sqrt(-2 * std::log(1 - random_.uniform()));
    return radius * std::cos(2 * std::numbers::pi * random_.uniform());
  }

  SplitMix64 random_;
  Rows centres_;
};

// Weights [classes, features] from the items outside of `fold`, with classes of equal weight.
inline Rows fit_ridge(const Rows& features, const trainer::Trial& trial, std::uint32_t fold) {
  const std::size_t width = features[0].size(), classes = trial.classes.size();
  const std::vector<double> weights = trainer::balanced_weights(trial);
  Rows system(width, std::vector<double>(width + classes));
  for (std::size_t r = 0; r < width; ++r) {
    system[r][r] = 20.0 / static_cast<double>(features.size());
    for (std::size_t i = 0; i < features.size(); ++i) {
      const double factor = trial.folds[i] == fold ? 0 : weights[i] * features[i][r];
      for (std::size_t c = 0; c < width; ++c) system[r][c] += factor * features[i][c];
      system[r][width + trial.truth[i]] += factor;
    }
  }
  for (std::size_t pivot = 0; pivot < width; ++pivot) {
    for (std::size_t r = 0; r < width; ++r) {
      const double factor = r == pivot ? 0 : system[r][pivot] / system[pivot][pivot];
      for (std::size_t c = 0; c < width + classes; ++c) system[r][c] -= factor * system[pivot][c];
    }
  }
  Rows fitted(classes);
  for (std::size_t c = 0; c < classes; ++c) {
    for (std::size_t r = 0; r < width; ++r)
      fitted[c].push_back(system[r][width + c] / system[r][r]);
  }
  return fitted;
}

// The softmax of the scores times `sharpness`, with the weights models[folds[i]] for item i.
inline std::vector<float> ridge_answers(const Rows& features, const std::vector<Rows>& models,
                                        const std::vector<std::uint32_t>& folds, double sharpness) {
  std::vector<float> all;
  for (std::size_t i = 0; i < features.size(); ++i) {
    std::vector<double> row;
    for (const std::vector<double>& weights : models[folds[i] % models.size()]) {
      row.push_back(std::exp(sharpness * std::inner_product(weights.begin(), weights.end(),
                                                            features[i].begin(), 0.0)));
    }
    const double sum = std::accumulate(row.begin(), row.end(), 0.0);
    for (const double value : row) all.push_back(static_cast<float>(value / sum));
  }
  return all;
}

// Fills the trial with calibrated held-out probabilities.
inline void cross_validate(const Rows& features, trainer::Trial& trial) {
  std::vector<Rows> models;
  for (std::uint32_t fold = 0; fold < 5; ++fold) models.push_back(fit_ridge(features, trial, fold));
  double least = trainer::kLargestCrossEntropy;
  for (const double sharpness : {2.0, 4.0, 6.0, 8.0, 11.0, 15.0}) {
    const std::vector<float> answers = ridge_answers(features, models, trial.folds, sharpness);
    const double loss =
        cross_entropy(trainer::Probabilities(answers, trial.classes.size()), trial.truth);
    if (loss < least) trial.probabilities = answers;
    least = std::min(least, loss);
  }
}

}  // namespace frag::test
