// SPDX-License-Identifier: Apache-2.0
//
// Divides a site's images into folds so that no count or sum is over too few groups. Pure.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

namespace frag::trainer {

inline constexpr std::uint32_t kMostSiteFolds = 5;
inline constexpr std::uint32_t kWithheld = UINT32_MAX;  // the label or fold of an unused image

struct GroupedImage {
  std::uint32_t label = 0;  // the class number; kWithheld if the image takes no part
  std::uint32_t group = 0;
};

// Each image's fold, or kWithheld. A group stays in one fold; `seed` shuffles the groups. A class
// has at least `floor` groups in every fold, or is withheld. Otherwise a total could have a fold in
// which a class that several sites have comes from only one of them.
std::vector<std::uint32_t> full_folds(std::span<const GroupedImage> images, std::size_t floor,
                                      std::uint32_t folds, std::uint64_t seed);

// Each image's fold, for sums that are not kept by fold. A class takes as many folds, from 0 on, as
// it can fill with `floor` whole groups each; if none, kWithheld. `seed` shuffles the groups.
std::vector<std::uint32_t> folds_above_floor(std::span<const GroupedImage> images,
                                             std::size_t floor, std::uint64_t seed);

}  // namespace frag::trainer
