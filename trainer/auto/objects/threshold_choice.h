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

// The result of one set of thresholds on one image.
struct ThresholdScore {
  double precision = 1;            // average precision; 1 if no object is labelled or found
  double labelled = 0, found = 0;  // numbers of objects
};

// For each source, the score of each candidate. The first candidate has the default thresholds.
using ThresholdScores = std::map<std::uint32_t, std::vector<ThresholdScore>>;

// The index of the best candidate on all images outside the group `without`; `groups` is by source.
// To replace the default (0), a candidate must raise the average precision by twice its standard
// error over groups, since what suits a few specimens need not suit others. Nor may it spoil the
// total count: strict thresholds help images with few objects, but lose many in crowded ones.
std::size_t best_thresholds(const ThresholdScores& all, const std::vector<std::uint32_t>& groups,
                            std::optional<std::uint32_t> without);

}  // namespace frag::trainer
