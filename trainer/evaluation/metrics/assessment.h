// SPDX-License-Identifier: Apache-2.0
//
// All that `fragtrain eval` measures for a network and its baseline, per fragment and per whole
// source. Pure functions of numbers; docs/reference/evaluation.md says what each measure is.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "trainer/evaluation/metrics/bootstrap.h"
#include "trainer/evaluation/metrics/calibration.h"
#include "trainer/evaluation/metrics/ranking.h"
#include "trainer/evaluation/metrics/scores.h"
#include "trainer/evaluation/metrics/votes.h"

namespace frag::trainer {

// Scores of predicted classes, with 95 % intervals over groups; none if there are fewer than 2
// groups.
struct Scores {
  Measures measures;
  std::optional<Interval> accuracy{};
  std::optional<Interval> macro_f1{};
};

// `seed` is for resampling. Throws Errc::internal if lengths differ or a class number is too large.
Scores score(std::span<const std::uint32_t> truth, std::span<const std::uint32_t> predicted,
             std::span<const std::uint32_t> groups, std::size_t classes, std::uint64_t seed);

// For a classifier that gives classes without probabilities.
struct ClassAssessment {
  Scores fragments;
  Scores sources;  // by majority vote of their fragments
};

struct TopK {
  std::size_t k = 0;
  double accuracy = 0;
};

// For a network.
struct Assessment {
  std::size_t groups = 0;
  Scores fragments;
  Scores sources;  // by the sum of their fragments' probabilities
  std::size_t sources_of_several_classes = 0;
  double majority_accuracy = 0;  // of sources, by majority vote of their fragments
  std::vector<TopK> top_k;       // k = 2, 3 and 5, if there are more classes
  RocAuc roc_auc;
  Calibration calibration;
};

Assessment assess(const MeasuredSet& set, const Probabilities& probabilities, std::uint64_t seed);
ClassAssessment assess_classes(const MeasuredSet& set, std::span<const std::uint32_t> predicted,
                               std::uint64_t seed);

}  // namespace frag::trainer
