// SPDX-License-Identifier: Apache-2.0
//
// Strokes show a rare class about as often as a common one, and leave open where it ends. So its
// regions grow in the map, which a correction of its prior undoes (Saerens et al. 2002).
#pragma once

#include <functional>
#include <span>
#include <vector>

namespace frag::trainer {

// Returns the predicted pixels per class in the training images, with the odds times `factors`.
using MappedAreas = std::function<std::vector<double>(std::span<const double> factors)>;

// Returns a factor for the odds of each class, given its `labelled` pixels. All are 1 if the labels
// have the proportions of the maps. Each class keeps at least half of its predicted area.
std::vector<double> odds_after_strokes(std::span<const double> labelled,
                                       const MappedAreas& areas_with);

}  // namespace frag::trainer
