// SPDX-License-Identifier: Apache-2.0
//
// A nearest neighbour classifier. A pure function.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

namespace frag::trainer {

// For every test fragment, the class of the training fragment with the nearest features (squared
// Euclidean distance; the first among equals). Features are [n, width] row by row and are first
// scaled to mean 0 and deviation 1 over the training fragments; a constant feature is ignored.
// Throws Errc::internal if there is no training fragment.
std::vector<std::uint32_t> nearest_neighbours(std::span<const float> train,
                                              std::span<const std::uint32_t> labels,
                                              std::span<const float> test, std::size_t width);

}  // namespace frag::trainer
