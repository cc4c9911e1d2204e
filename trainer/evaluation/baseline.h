// SPDX-License-Identifier: Apache-2.0
//
// A baseline that ignores structure: the nearest neighbour on each fragment's mean and variance.
//
// If it does as well as a network, the network may have learned only brightness and colour.
#pragma once

#include <cstdint>
#include <vector>

#include "trainer/data/fragment_set.h"
#include "trainer/evaluation/measures/neighbours.h"

namespace frag::trainer {

// nearest_neighbours over the moments() of both sets, with `train`'s labels.
std::vector<std::uint32_t> predict_baseline(const FragmentSet& train, const FragmentSet& test);

}  // namespace frag::trainer
