// SPDX-License-Identifier: Apache-2.0
//
// Chooses the images that are held out to test a U-Net. Pure functions.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

namespace frag::trainer {

struct LabelledSource {
  std::uint32_t source = 0, group = 0;
  std::vector<double> areas;  // labelled pixels per class
  bool may_test = true;       // false: the starting weights have learned from this image
};

// Returns the sources to hold out, ascending: whole groups with about a fifth of the images; empty
// if none can be spared. Every class keeps at least a third of its labelled area for training. Of
// several random draws, the one whose classes are most like those of all wins. If there is only one
// group, its last images are held out, since neighbours in a stack are nearly the same.
std::vector<std::uint32_t> sources_to_test(std::span<const LabelledSource> all, std::uint64_t seed);

// Returns the held-out sources of each further fold of a cross-validation that begins with `first`.
// Folds of other groups are added until kCrossValidatedGroups are tested or none can be spared.
// They end before a fold that has three fifths of the images and is larger than `first`.
std::vector<std::vector<std::uint32_t>> further_folds(std::vector<LabelledSource> all,
                                                      const std::vector<std::uint32_t>& first,
                                                      std::uint64_t seed);

}  // namespace frag::trainer
