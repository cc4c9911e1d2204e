// SPDX-License-Identifier: Apache-2.0
//
// Compares a row of features from a worker with the same row as its owner has computed it. Pure
// functions.
#pragma once

#include <cstddef>
#include <span>
#include <string>

#include "libfrag/settings/train_spec.h"

namespace frag::trainer {

// With this many rows in a part, computing one of them again is a small share of the work.
inline constexpr std::size_t kRowsPerCheck = 40;

// Why row number `row` of `rows` cannot be `own` up to rounding; empty if it can. The yardstick is
// how much the rows differ from each other.
std::string fault_of_features(std::span<const float> rows, std::size_t row,
                              std::span<const float> own, Precision precision);

}  // namespace frag::trainer
