// SPDX-License-Identifier: Apache-2.0
//
// Divides a site's images into folds so that no count or sum is over too few groups. Pure.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

namespace frag::trainer {

inline constexpr std::uint32_t kMostSiteFolds = 5;
inline constexpr std::uint32_t kWithheld = UINT32_MAX;

struct GroupedImage {
  std::uint32_t label = 0;  // kWithheld: it takes no part
  std::uint32_t group = 0;
};

// Both give the fold of each image, or kWithheld. A group is in one fold, and each class has at
// least `floor` groups in each fold that has any. `seed` shuffles the groups.

// A class is in all `folds` or in none. Otherwise a total could have a fold in which a class that
// several sites have comes from one of them.
std::vector<std::uint32_t> full_folds(std::span<const GroupedImage> images, std::size_t floor,
                                      std::uint32_t folds, std::uint64_t seed);

// A class takes as many folds as it can fill, from 0 on. For sums that are not kept by fold.
std::vector<std::uint32_t> folds_above_floor(std::span<const GroupedImage> images,
                                             std::size_t floor, std::uint64_t seed);

}  // namespace frag::trainer
