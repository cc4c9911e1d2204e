// SPDX-License-Identifier: Apache-2.0
//
// Clusters by Ward's method. Pure functions; thread-safe.
#pragma once

#include <cstdint>
#include <vector>

namespace frag::trainer {

// Forms at most `count` clusters, and returns the number of each point's, from 0. Of many points,
// an even sample is clustered, and the others join the nearest centre.
std::vector<std::uint32_t> ward_clusters(const std::vector<std::vector<float>>& points,
                                         std::size_t count);

}  // namespace frag::trainer
