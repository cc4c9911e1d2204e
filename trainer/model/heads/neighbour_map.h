// SPDX-License-Identifier: Apache-2.0
//
// Items as points on a plane, near those with similar features: t-SNE (van der Maaten and Hinton
// 2008). Equal input and thread counts give equal bits.
#pragma once

#include <cstddef>
#include <span>
#include <vector>

#include "trainer/model/heads/bags.h"

namespace frag::trainer {

// t-SNE lays out at most this many items. Each other item is put among its nearest three of them.
inline constexpr std::size_t kMapLandmarks = 600;

// Returns t-SNE points, [items, 2] in [0, 1], from the mean features of all `scales`, not labels.
std::vector<float> neighbour_map(std::span<const Bags> scales, std::size_t items);

}  // namespace frag::trainer
