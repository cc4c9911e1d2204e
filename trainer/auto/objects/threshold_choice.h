// SPDX-License-Identifier: Apache-2.0
//
// Chooses among thresholds for separating objects, by their scores on held-out images. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

namespace frag::trainer {

// What one candidate gives on one image. Without any object, the average precision is 1.
struct ThresholdScore {
  double precision = 1;
  double labelled = 0, found = 0;  // numbers of objects
};

// By source, for each candidate. The first candidate has the usual thresholds.
using ThresholdScores = std::map<std::uint32_t, std::vector<ThresholdScore>>;

// The number of the best candidate on all images but those of the group `without`. Another than the
// first must raise the average precision by twice its standard error over the groups, since what
// suits a few specimens need not suit the others. It must not spoil the whole count either: strict
// thresholds help images with few objects, but lose many in the crowded ones.
std::size_t best_thresholds(const ThresholdScores& all, const std::vector<std::uint32_t>& groups,
                            std::optional<std::uint32_t> without);

}  // namespace frag::trainer
