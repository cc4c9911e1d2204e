// SPDX-License-Identifier: Apache-2.0
//
// The images that test a network of pixels. Pure function.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

namespace frag::trainer {

struct LabelledSource {
  std::uint32_t source = 0, group = 0;
  std::vector<double> areas;  // labelled pixels per class
  bool may_test = true;       // false: the first weights have learned from it
};

// Whole groups with about a fifth of the images, ascending. Every class keeps at least a third of
// its labelled area for the training. Among random choices, it takes the one whose classes are most
// like those of all. The last images of a single group test it, since neighbours in a stack are
// nearly the same. Empty if no images can be spared.
std::vector<std::uint32_t> sources_to_test(std::span<const LabelledSource> all, std::uint64_t seed);

// The further folds of a cross-validation whose first fold is `first`: each holds out other groups,
// chosen in the same way, until kCrossValidatedGroups are tested or no more can be spared.
std::vector<std::vector<std::uint32_t>> further_folds(std::vector<LabelledSource> all,
                                                      const std::vector<std::uint32_t>& first,
                                                      std::uint64_t seed);

}  // namespace frag::trainer
