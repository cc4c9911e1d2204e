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

// This many items are laid out exactly. Each of the others is put among its nearest three of those.
inline constexpr std::size_t kMapLandmarks = 600;

// [items, 2], within [0, 1], from the mean features of all `scales`. It does not know the classes.
std::vector<float> neighbour_map(std::span<const Bags> scales, std::size_t items);

}  // namespace frag::trainer
