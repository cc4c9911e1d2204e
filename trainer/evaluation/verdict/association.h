// SPDX-License-Identifier: Apache-2.0
//
// Whether a property of items goes with their class. Pure functions.
#pragma once

#include <cstdint>
#include <limits>
#include <span>

#include "trainer/evaluation/verdict/trial.h"

namespace frag::trainer {

inline constexpr std::uint32_t kUnknownValue = std::numeric_limits<std::uint32_t>::max();

// Cramér's V of class and value, from 0 to 1, without its bias (Bergsma 2013); 0 unless a
// permutation test rules out a coincidence. `values` has any number or kUnknownValue per item. The
// items of one group and class count once, with their most frequent value.
double proven_association(const Trial& trial, std::span<const std::uint32_t> values);

}  // namespace frag::trainer
