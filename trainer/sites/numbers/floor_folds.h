// SPDX-License-Identifier: Apache-2.0
//
// Divides a site's images into folds so that no count or sum is over too few groups. Pure.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

namespace frag::trainer {

inline constexpr std::uint32_t kSiteFolds = 5;
inline constexpr std::uint32_t kWithheld = UINT32_MAX;

struct GroupedImage {
  std::uint32_t label = 0;  // kWithheld: it takes no part
  std::uint32_t group = 0;
};

// The fold of each image, or kWithheld if its class has fewer than `floor` groups. A group is in
// one fold, and each class has at least `floor` groups in each fold that has any.
//
// A class takes as many folds as that allows, from `first_folds[label]` on. `seed` shuffles groups.
std::vector<std::uint32_t> folds_above_floor(std::span<const GroupedImage> images,
                                             std::size_t floor,
                                             std::span<const std::uint32_t> first_folds,
                                             std::uint64_t seed);

}  // namespace frag::trainer
